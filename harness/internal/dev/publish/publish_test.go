package publish

import (
	"errors"
	"io"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/internal/buildinfo"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

func TestAddresses(t *testing.T) {
	for _, good := range []string{
		"github.com/you/gossiprpc", "github.com/You/GossipRPC", "git.example.org/teams/lab/gossip.git", "example.org/lab",
	} {
		if err := checkAddress(good); err != nil {
			t.Error(err)
		}
	}
	for address, want := range map[string]string{
		"":                                "it is empty; want the address of a repository without https://, such as github.com/you/gossiprpc",
		"https://github.com/you/lab":      "begins with https://; did you mean github.com/you/lab?",
		"git@github.com:you/lab.git":      "did you mean github.com/you/lab?",
		"github.com/you/lab.git":          "github.com/OWNER/NAME; did you mean github.com/you/lab?",
		"github.com/you":                  "github.com/OWNER/NAME; want the address",
		"github.com/you/lab/":             "trailing slash; did you mean github.com/you/lab?",
		"GitHub.com/you/lab":              "invalid char 'G' in first path element; did you mean github.com/you/lab?",
		"github.com/you/my lab":           "invalid char ' '; want the address",
		"github.com/you/lab/v2":           "major version v2, and the project is at v0 or v1; did you mean github.com/you/lab?",
		"gopkg.in/lab.v3":                 "major version v3",
		"gossiprpc":                       "missing dot in first path element; want the address",
		"github.com/you/lab\nreplace a=b": "invalid char '\\n'",
	} {
		if err := checkAddress(address); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", address, err, want)
		}
	}
}

func TestRename(t *testing.T) {
	r := newModulePathRewriter("lab", "example.org/x", []string{"cmd", "internal"})
	for _, c := range []struct{ name, text, want string }{
		{
			"a.go", "package a\n\nimport (\n\t\"lab/cmd\"\n\tz \"lab/internal/z\"\n)\n\n// See lab/cmd.\nvar lab, b = cmd.B, \"lab\"\n",
			"package a\n\nimport (\n\t\"example.org/x/cmd\"\n\tz \"example.org/x/internal/z\"\n)\n\n// See example.org/x/cmd.\nvar lab, b = cmd.B, \"lab\"\n",
		},
		{"a.go", "package a\n\nconst p = `-X lab/cmd.v=1`\n", "package a\n\nconst p = `-X example.org/x/cmd.v=1`\n"},
		{"a.go", "package a\n\nvar q = lab/cmd + lab\n", "package a\n\nvar q = lab/cmd + lab\n"},
		{"testdata/broken.go", "package \"lab/cmd\" '", "package \"lab/cmd\" '"},
		{"go.mod", "module lab\n\ngo 1.27.0\n\ntool lab.org/cmd\n", "module example.org/x\n\ngo 1.27.0\n\ntool lab.org/cmd\n"},
		{"go.mod", "module lab\n\ntool lab/cmd/mage\n", "module example.org/x\n\ntool example.org/x/cmd/mage\n"},
		{"sub/go.mod", "module lab/sub\n", "module example.org/x/sub\n"},
		{"other/go.mod", "module labour\n", "module labour\n"},
		{".golangci.yml", "local-prefixes: [lab]\n", "local-prefixes: [example.org/x]\n"},
		{
			"README.md", "lab: `go run lab/cmd` in ~/lab/cmd, lab/runs, a-lab/cmd, lab/cmdline, lab_1",
			"lab: `go run example.org/x/cmd` in ~/lab/cmd, lab/runs, a-lab/cmd, lab/cmdline, lab_1",
		},
		{"docs/LIBRARY.md", "go mod edit -replace lab=../lab", "go mod edit -replace example.org/x=../lab"},
		{"picture", "\x00lab/cmd", "\x00lab/cmd"},
		{"latin1", "\xfc lab/cmd", "\xfc lab/cmd"},
	} {
		if got, err := r.file(c.name, []byte(c.text)); err != nil || string(got) != c.want {
			t.Errorf("%s: %v\ngot  %q\nwant %q", c.name, err, got, c.want)
		}
	}
}

// repository returns a committed repository with a module that has two packages.
func repository(t *testing.T) string {
	t.Helper()
	_, missing := exec.LookPath("git")
	needs.Present(t, "git", missing)
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod":      "module lab\n\ngo 1.27.0\n",
		"cmd/main.go": "package main\n\nimport \"lab/text\"\n\nfunc main() { print(text.Text) }\n",
		"text/a.go":   "package text\n\nconst Text = \"lab\"\n",
	} {
		testfile.Write(t, filepath.Join(dir, name), text)
	}
	git(t, dir, "init", "--quiet", "--initial-branch=main")
	git(t, dir, "config", "user.name", "You")
	git(t, dir, "config", "user.email", "you@example.org")
	git(t, dir, "add", ".")
	git(t, dir, "commit", "--quiet", "-m", "First")
	return dir
}

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "git", args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

// TestModule publishes twice. The second commit must follow the first, so that no push needs force.
func TestModule(t *testing.T) {
	needs.Seconds(t)
	dir, workspace := repository(t), t.TempDir()
	testfile.Write(t, filepath.Join(workspace, "go.mod"), "module other\n") // the clone is one of two modules
	testfile.Write(t, filepath.Join(workspace, "go.work"), "go 1.27.0\nuse .\nuse "+strconv.Quote(dir)+"\n")
	t.Setenv("GOWORK", filepath.Join(workspace, "go.work"))
	publish := func() string {
		t.Helper()
		var said strings.Builder
		if err := Module(t.Context(), &said, dir, "example.org/you/lab"); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"go install example.org/you/lab/harness/gossiprpc@latest", "tags/v" + buildinfo.Release} {
			if !strings.Contains(said.String(), want) {
				t.Errorf("no %q in\n%s", want, &said)
			}
		}
		return git(t, dir, "rev-parse", Branch)
	}
	first := publish()
	if got := git(t, dir, "show", first+":cmd/main.go"); !strings.Contains(got, `import "example.org/you/lab/text"`) {
		t.Errorf("the published file:\n%s", got)
	}
	if again := publish(); again != first {
		t.Errorf("an unchanged module has a new commit")
	}
	testfile.Write(t, filepath.Join(dir, "text/a.go"), "package text\n\nconst Text = \"lab/cmd\"\n")
	git(t, dir, "commit", "--quiet", "--all", "-m", "Second")
	second := publish()
	git(t, dir, "merge-base", "--is-ancestor", first, second)
	git(t, dir, "merge-base", "--is-ancestor", "main", second)
	if state := git(t, dir, "status", "--porcelain", "--branch") + git(t, dir, "worktree", "list"); strings.Contains(state, "\n") ||
		!strings.HasPrefix(state, "## main") {
		t.Errorf("left behind: %s", state)
	}
}

func TestRefusals(t *testing.T) {
	needs.Source(t)
	dir := repository(t)
	refused := func(address, want string) {
		t.Helper()
		if err := Module(t.Context(), io.Discard, dir, address); !errors.As(err, new(settings.WrongUse)) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	refused("lab", "missing dot")
	testfile.Write(t, filepath.Join(dir, "new.txt"), "")
	refused("example.org/lab", "commit or remove these changes first: ?? new.txt")
	testfile.Write(t, filepath.Join(dir, "new.txt"), "")
	git(t, dir, "add", ".")
	git(t, dir, "commit", "--quiet", "-m", "Second")
	testfile.Write(t, filepath.Join(dir, "text/a.go"), "package text\n")
	if err := Module(t.Context(), io.Discard, dir, "example.org/lab"); !errors.As(err, new(settings.WrongUse)) {
		t.Errorf("changes that are not committed: %v", err)
	}
	git(t, dir, "checkout", "--quiet", ".")
	testfile.Write(t, filepath.Join(dir, "text/a.go"), "package text\n")
	git(t, dir, "commit", "--quiet", "--all", "-m", "Broken")
	if err := Module(t.Context(), io.Discard, dir, "example.org/lab"); err == nil || !strings.Contains(err.Error(), "undefined: text.Text") {
		t.Errorf("a module that does not build: %v", err)
	}
	if branches := git(t, dir, "branch"); strings.Contains(branches, Branch) {
		t.Errorf("it was published: %s", branches)
	}
}
