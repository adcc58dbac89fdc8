package promises

import (
	"bytes"
	"cmp"
	"context"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/harness/backend/local"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
)

// patience is a timeout that allows for a busy machine.
const patience = time.Minute

// released returns the lines of testdata/released.txt of one kind, each as its words after the kind.
func released(t *testing.T, kind string) [][]string {
	t.Helper()
	text, err := os.ReadFile("testdata/released.txt")
	if err != nil {
		t.Fatal(err)
	}
	var lines [][]string
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == kind {
			lines = append(lines, words[1:])
		}
	}
	if len(lines) == 0 {
		t.Fatalf("released.txt has no %s", kind)
	}
	return lines
}

func output(t *testing.T, name string, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out)
}

func build(t *testing.T) (folder string) {
	t.Helper()
	folder, err := local.Build(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return folder
}

func program(folder, name string) string {
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	return filepath.Join(folder, name)
}

// TestCommands builds gossiprpc once for all tests that need it.
func TestCommands(t *testing.T) {
	needs.Seconds(t)
	gossiprpc := program(t.TempDir(), "gossiprpc")
	output(t, "go", "build", "-o", gossiprpc, "../../gossiprpc")
	t.Run("words", func(t *testing.T) { everyWord(t, gossiprpc) })
	t.Run("docs", func(t *testing.T) { everyCommand(t, gossiprpc) })
	t.Run("lines", func(t *testing.T) { everyLine(t, gossiprpc) })
	t.Run("memberlist", func(t *testing.T) { memberlistAsProcesses(t, gossiprpc) })
	t.Run("flags", func(t *testing.T) { commandsAndFlags(t, gossiprpc) })
	t.Run("tables", func(t *testing.T) { tables(t, gossiprpc) })
	t.Run("stored plan", func(t *testing.T) { storedPlan(t, gossiprpc) })
}

func commandsAndFlags(t *testing.T, gossiprpc string) {
	folder, helps := build(t), map[string]string{}
	programs := map[string]string{"gossiprpc": gossiprpc}
	help := func(command string) string {
		if helps[command] == "" {
			words := strings.Split(command, "/")
			text := output(t, cmp.Or(programs[words[0]], program(folder, words[0])), append(words[1:], "--help-all")...)
			helps[command] = strings.ReplaceAll(text, "--[no-]", "--")
		}
		return helps[command]
	}
	for _, line := range released(t, "command") {
		if !strings.Contains(help(line[0]), strings.ReplaceAll(line[0], "/", " ")) {
			t.Errorf("no command %s", line[0])
		}
	}
	for _, line := range released(t, "flag") {
		text := help(line[0])
		if !regexp.MustCompile(line[1]+`\b`).MatchString(text) || len(line) > 2 && !strings.Contains(text, "$"+line[2]+")") {
			t.Errorf("%s: no %s", line[0], strings.Join(line[1:], " with $"))
		}
	}
}

func TestTargets(t *testing.T) {
	needs.Source(t)
	list := output(t, "go", "tool", "mage", "-d", "../../..", "-l")
	magefile, err := os.ReadFile("../../../magefile.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range released(t, "target") {
		// Mage lists "lab" as "lab:default" only. An alias lets people leave out the second word.
		alias := regexp.MustCompile(`"` + line[0] + `": +\w+\.Default`)
		if !strings.Contains(list, "\n  "+line[0]+" ") && !alias.Match(magefile) {
			t.Errorf("no target %s", line[0])
		}
	}
}

func TestSettings(t *testing.T) {
	var text bytes.Buffer
	if err := tasks.Settings(&text); err != nil {
		t.Fatal(err)
	}
	for _, line := range released(t, "setting") {
		if !strings.Contains(text.String(), "\n"+line[0]+" ") {
			t.Errorf("no setting %s", line[0])
		}
	}
}

// TestWords looks for each released word of the script language in the usage line of its command.
func TestWords(t *testing.T) {
	t.Setenv("COLUMNS", "1000") // each word on one line
	for _, line := range released(t, "word") {
		usage := regexp.MustCompile(`(?m)^  ` + line[0] + `\b.*$`).FindString(scenario.Words())
		words := regexp.MustCompile(`[\w-]+=?`).FindAllString(usage, -1)
		for _, word := range line {
			if !slices.Contains(words, word) {
				t.Errorf("%s: no %s in %q", line[0], word, usage)
			}
		}
	}
}

// start runs a program until the test ends, and returns when it listens at all addresses.
func start(t *testing.T, path string, listens []string, args ...string) {
	t.Helper()
	needs.Processes(t)
	cmd := exec.CommandContext(t.Context(), path, append(args, "--bind", "127.0.0.1", "--advertise", "127.0.0.1")...)
	cmd.Dir = t.TempDir()
	var said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &said, &said
	if _, err := cmd.StdinPipe(); err != nil { // stays open, as a terminal does
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // killed
		if t.Failed() {
			t.Logf("%s said:\n%s", filepath.Base(path), &said)
		}
	})
	deadline := time.Now().Add(patience)
	for _, at := range listens {
		for ticker := time.NewTicker(10 * time.Millisecond); ; <-ticker.C {
			if c, err := net.Dial("tcp", at); err == nil {
				_ = c.Close()
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("%s does not listen at %s", filepath.Base(path), at)
			}
		}
	}
}

func port(address string) string {
	_, port, _ := net.SplitHostPort(address)
	return port
}

// TestRoutesAndMethods asks a running monitor, provider, node and member for every released HTTP route
// and RPC method.
func TestRoutesAndMethods(t *testing.T) {
	needs.Processes(t)
	folder := build(t)
	at := map[string]string{}
	for _, name := range []string{"monitor", "provider", "gossipnode", "member", "web", "metrics"} {
		at[name] = needs.Address(t)
	}
	start(t, program(folder, "provider"), []string{at["provider"]}, "--port", port(at["provider"]), "--version", "scrr")
	results := filepath.Join(t.TempDir(), "results.txt")
	if err := os.WriteFile(results, []byte("\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	start(t, program(folder, "monitor"), []string{at["monitor"], at["web"], at["metrics"]}, "--port", port(at["monitor"]),
		"--provider", at["provider"], "--web", at["web"], "--metrics", at["metrics"], "--results", results)
	start(t, program(folder, "gossipnode"), []string{at["gossipnode"]}, "--port", port(at["gossipnode"]),
		"--monitor", at["monitor"], "--provider", at["provider"])
	alone, err := member.Join(t.Context(), member.Config{Name: at["member"]})
	if err != nil {
		t.Fatal(err)
	}
	defer alone.Close()

	for _, line := range released(t, "route") {
		ctx, cancel := context.WithTimeout(t.Context(), patience) // the stream of events does not end
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+at[line[0]]+line[1], nil)
		if err != nil {
			t.Fatal(err)
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		if response.StatusCode != http.StatusOK {
			t.Errorf("%s%s: %s", line[0], line[1], response.Status)
		}
		cancel()
		_ = response.Body.Close()
	}
	client, err := xmlrpc.NewClient(xmlrpc.DefaultClientOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for _, line := range released(t, "method") {
		address, method := at[line[0]], line[1]
		_, err := client.Call(t.Context(), address, method, xmlrpc.IntValue(1), xmlrpc.IntValue(2), xmlrpc.IntValue(3))
		if err == nil || client.NoteLack(address, method, err) {
			t.Errorf("%s has no method %s: %v", line[0], method, err)
		}
	}
}
