package live

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/internal/admission"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/wire"
)

// TestClientOfTheManual runs the Go example of docs/API.md against the monitor's methods.
func TestClientOfTheManual(t *testing.T) {
	needs.Seconds(t)
	page := testfile.Text(t, "../../../../docs/API.md")
	_, example, _ := strings.Cut(page, "```go\n")
	example, _, _ = strings.Cut(example, "```")
	monitor := serve(t, admission.Settings{}, wire.MonitorMethods(known{nodes: []gossip.Address{"b:1", "a:1"}}))
	before, after, found := strings.Cut(example, "localhost:8000")
	if !found {
		t.Fatalf("the example %q does not call localhost:8000", example)
	}
	program := `package main; import ("fmt"; "log"; "github.com/kolo/xmlrpc"); func main() {` + before + monitor + after + "}"
	file := filepath.Join(t.TempDir(), "main.go")
	testfile.Write(t, file, program)
	if said, err := exec.Command("go", "run", file).CombinedOutput(); err != nil || string(said) != "[a:1] [b:1]\n" {
		t.Errorf("got %q, %v, want the live and the dead node", said, err)
	}
}
