package config

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"
)

// words are the arguments that every command takes besides its flags.
var words = []*kong.Node{
	{Type: kong.CommandNode, Passthrough: true, Name: "version", Help: "Print the version."},
	{Type: kong.CommandNode, Passthrough: true, Name: "completion", Help: "Print a completion script for a shell."},
	{Type: kong.CommandNode, Passthrough: true, Name: "health", Help: "Check a running process."},
}

// word handles a command line that begins with one of words. asked is false for any other command
// line. said is for standard output if code is ExitOK, and for standard error if not.
func word(name string, args []string, flags []*kong.Flag) (said string, code int, asked bool) {
	if len(args) == 0 {
		return "", 0, false
	}
	var err error
	switch {
	case asksVersion(args, slices.ContainsFunc(flags, func(f *kong.Flag) bool { return f.Name == "version" })):
		return fmt.Sprintf("%s %s\n", name, Version()), ExitOK, true
	case args[0] == "completion" && !strings.Contains(name, " "): // shells complete programs, not subcommands
		said, err = Completion(&kong.Node{Name: name, Flags: flags, Children: words}, args[1:])
		code = ExitWrongUse
	case args[0] == "health":
		code, err = health(context.Background(), args[1:])
	default:
		return "", 0, false
	}
	if err != nil {
		return fmt.Sprintf("%s: %v\n", name, err), code, true
	}
	return said, ExitOK, true
}

// asksVersion reports whether the command line asks for the version and nothing else. A command
// that has its own --version setting, such as the provider, takes only the word.
func asksVersion(args []string, settingOfThatName bool) bool {
	return len(args) == 1 && (args[0] == "version" || args[0] == "--version" && !settingOfThatName)
}

// healthLimit is the timeout of a health check. It is below 5 s, the usual timeout of container
// engines.
const healthLimit = 4 * time.Second

// health checks whether the process that serves its --metrics on HOST:PORT is alive. It is for
// images that have neither a shell nor curl. code is the exit code if err is not nil.
func health(ctx context.Context, args []string) (code int, err error) {
	if len(args) != 1 {
		return ExitWrongUse, fmt.Errorf("%s: want one HOST:PORT, the address of --metrics",
			strings.Join(append([]string{"health"}, args...), " "))
	}
	host, port, err := net.SplitHostPort(args[0])
	if err != nil {
		return ExitWrongUse, fmt.Errorf("health %s: want HOST:PORT, the address of --metrics: %w", args[0], err)
	}
	host = cmp.Or(host, "127.0.0.1") // --metrics takes :9100 too
	return ExitFailed, askHealth(ctx, "http://"+net.JoinHostPort(host, port)+"/healthz")
}

func askHealth(ctx context.Context, url string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, healthLimit)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	transport := &http.Transport{DisableKeepAlives: true} // no Proxy: ignore the environment's
	response, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, response.Body.Close()) }()
	said, err := io.ReadAll(io.LimitReader(response.Body, 1<<10))
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, strings.TrimSpace(string(said)))
	}
	return err
}

// release is the version of a release archive. The linker sets it.
var release string

// Version returns what the program was built from: the module's version, the commit if it is known,
// and Go's version.
func Version() string {
	if release != "" {
		return fmt.Sprintf("%s, %s", release, runtime.Version())
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	v := info.Main.Version
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			v += " " + s.Value
		case s.Key == "vcs.modified" && s.Value == "true":
			v += " modified"
		}
	}
	return fmt.Sprintf("%s, %s", v, info.GoVersion)
}
