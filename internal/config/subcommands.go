package config

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"gossiprpc/internal/buildinfo"
)

// subcommands are the arguments that every command takes besides its flags.
var subcommands = []*kong.Node{
	{Type: kong.CommandNode, Passthrough: true, Name: "version", Help: "Print the version."},
	{Type: kong.CommandNode, Passthrough: true, Name: "completion", Help: "Print a completion script for a shell."},
	{Type: kong.CommandNode, Passthrough: true, Name: "health", Help: "Check a running process."},
}

// subcommand handles a command line that begins with one of subcommands. asked is false for any other command
// line. text is for standard output if code is ExitOK, and for standard error if not.
func subcommand(name string, args []string, flags []*kong.Flag) (text string, code int, asked bool) {
	if len(args) == 0 {
		return "", 0, false
	}
	var err error
	switch {
	case asksVersion(args, slices.ContainsFunc(flags, func(f *kong.Flag) bool { return f.Name == "version" })):
		return fmt.Sprintf("%s %s\n", name, buildinfo.Version()), ExitOK, true
	case args[0] == "completion" && !strings.Contains(name, " "): // shells complete programs, not subcommands
		text, err = Completion(&kong.Node{Name: name, Flags: flags, Children: subcommands}, args[1:])
		code = ExitWrongUse
	case args[0] == "health":
		code, err = health(context.Background(), args[1:])
	default:
		return "", 0, false
	}
	if err != nil {
		return fmt.Sprintf("%s: %v\n", name, err), code, true
	}
	return text, ExitOK, true
}

// asksVersion reports whether the command line asks for the version and nothing else. A command
// that has its own --version setting, such as the provider, takes only the subcommand.
func asksVersion(args []string, settingOfThatName bool) bool {
	return len(args) == 1 && (args[0] == "version" || args[0] == "--version" && !settingOfThatName)
}
