package promises

import (
	"bytes"
	"cmp"
	"context"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/testhttp"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// patience is a timeout that allows for a busy machine.
const patience = time.Minute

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
	t.Run("memberlist", func(t *testing.T) { memberlistAsProcesses(t, gossiprpc) })
	t.Run("stored plan", func(t *testing.T) { storedPlan(t, gossiprpc) })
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

var (
	route      = regexp.MustCompile("(?m)^\\| `(/[\\w/]*)` \\|")
	methodRow  = regexp.MustCompile(`(?m)^\| (a node|the provider|the monitor|) ?\| (.*?) \|`)
	methodName = regexp.MustCompile("`(\\w+)\\(|also `(\\w+)`")
)

// documented returns the HTTP routes of docs/API.md, and its RPC methods by the program that has them.
func documented(t *testing.T) (routes []string, methods map[string][]string) {
	page, owner := read(t, "../../../docs/API.md"), ""
	for _, found := range route.FindAllStringSubmatch(page, -1) {
		routes = append(routes, found[1])
	}
	methods = map[string][]string{}
	for _, row := range methodRow.FindAllStringSubmatch(page, -1) {
		owner = cmp.Or(row[1], owner)
		for _, found := range methodName.FindAllStringSubmatch(row[2], -1) {
			methods[owner] = append(methods[owner], found[1]+found[2])
		}
	}
	if len(routes) < 5 || len(methods["a node"]) < 7 || len(methods["the provider"]) < 3 || len(methods["the monitor"]) < 11 {
		t.Fatalf("only these routes and methods were found: %q, %q", routes, methods)
	}
	return routes, methods
}

// TestRoutesAndMethods asks a running monitor, provider and node for each HTTP route and RPC method of docs/API.md.
func TestRoutesAndMethods(t *testing.T) {
	needs.Processes(t)
	folder := build(t)
	at := map[string]string{}
	for _, name := range []string{"monitor", "provider", "gossipnode", "web", "metrics"} {
		at[name] = needs.Address(t)
	}
	start(t, program(folder, "provider"), []string{at["provider"]}, "--port", port(at["provider"]), "--version", "scrr")
	results := testfile.Temp(t, "results.txt", "\n")
	start(t, program(folder, "monitor"), []string{at["monitor"], at["web"], at["metrics"]}, "--port", port(at["monitor"]),
		"--provider", at["provider"], "--web", at["web"], "--metrics", at["metrics"], "--results", results)
	start(t, program(folder, "gossipnode"), []string{at["gossipnode"]}, "--port", port(at["gossipnode"]),
		"--monitor", at["monitor"], "--provider", at["provider"])

	routes, methods := documented(t)
	pages := []string{at["metrics"] + "/metrics", at["metrics"] + "/healthz", at["metrics"] + "/readyz"}
	for _, path := range routes {
		pages = append(pages, at["web"]+path)
	}
	for _, page := range pages {
		ctx, cancel := context.WithTimeout(t.Context(), patience) // the stream of events does not end
		request := testhttp.Request(t, ctx, http.MethodGet, "http://"+page, nil)
		response := testhttp.Do(t, request)
		if response.StatusCode != http.StatusOK {
			t.Errorf("%s: %s", page, response.Status)
		}
		cancel()
		_ = response.Body.Close()
	}
	client := xmlrpctest.NewClient(t, xmlrpc.DefaultClientOptions())
	addresses := map[string]string{"a node": at["gossipnode"], "the provider": at["provider"], "the monitor": at["monitor"]}
	for owner, address := range addresses {
		for _, method := range methods[owner] {
			_, err := client.Call(t.Context(), address, method, slices.Repeat([]xmlrpc.Value{xmlrpc.IntValue(1)}, 3)...)
			if err == nil || client.NoteLack(address, method, err) {
				t.Errorf("%s has no method %s: %v", owner, method, err)
			}
		}
	}
}
