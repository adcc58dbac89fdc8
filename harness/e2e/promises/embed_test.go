package promises

import (
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// ownModule builds a program in testdata as a module of its own, and returns its path.
func ownModule(t *testing.T, name string) string {
	t.Helper()
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	module := testfile.Copy(t, filepath.Join("testdata", name))
	sums := testfile.Text(t, filepath.Join(root, "go.sum"))
	own, _, _ := strings.Cut(reflect.TypeFor[local.Backend]().PkgPath(), "/harness/") // path of this module
	for name, text := range map[string]string{
		"go.mod": "module example.org/" + name + "\n\ngo 1.27.0\n\nrequire " + own + " v0.0.0\n\nreplace " + own + " => " + root + "\n",
		"go.sum": sums,
	} {
		testfile.Write(t, filepath.Join(module, name), text)
	}
	command := exec.CommandContext(t.Context(), "go", "build", "-mod=mod", "-o", "own.exe", ".")
	command.Dir = module
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return filepath.Join(module, "own.exe")
}

// TestJoins runs testdata/joins, which starts three members of the library and ends one.
func TestJoins(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	if got := output(t, ownModule(t, "joins")); !strings.Contains(got, "third has failed\n") { // beside log lines
		t.Errorf("got %q, want that the third member has failed", got)
	}
}

// TestEmbed runs testdata/embed, which simulates a script as a user's Go test would.
func TestEmbed(t *testing.T) {
	needs.Seconds(t)
	if got, want := output(t, ownModule(t, "embed")), "scenario: pass [node8]\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestHintsOfATool runs gossiprpc as a tool of another module, and then the command that it suggests.
func TestHintsOfATool(t *testing.T) {
	needs.Seconds(t)
	needs.Unix(t, "sh")
	t.Chdir(filepath.Dir(ownModule(t, "joins")))
	tool := path.Join(reflect.TypeFor[local.Backend]().PkgPath(), "../../../gossiprpc")
	output(t, "go", "mod", "edit", "-tool", tool)
	output(t, "go", "list", "-mod=mod", "-deps", tool) // adds the tool's requirements
	said := output(t, "go", "tool", "gossiprpc", "measure", "single", "--nodes=4", "--rerun-seed=1")
	hint := regexp.MustCompile(`(?m)^ .* replay .* why .*$`).FindString(said)
	if got := output(t, "sh", "-c", hint); !strings.Contains(got, "declared failed at") {
		t.Errorf("the hint of:\n%s\nprints:\n%s", said, got)
	}
}
