package release

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/internal/buildinfo"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// small has the files of a repository that is laid out like this one. Its program writes a site and
// completion scripts, too.
var small = map[string]string{
	"go.mod":                        "module small\n\ngo 1.27.0\n",
	"README.md":                     "Read me.\n",
	"docs/API.md":                   "One.\n",
	"docs/code.go":                  "package docs\n",
	"internal/buildinfo/version.go": "package buildinfo\n\nvar commit string\n\nfunc Version() string { return commit }\n",
	"harness/gossiprpc/main.go": `package main

import (
	"os"

	"small/internal/buildinfo"
)

func main() {
	if os.Args[1] == "site" {
		if os.Mkdir(os.Args[2], 0o755) != nil || os.WriteFile(os.Args[2]+"/index.html", []byte("page"), 0o644) != nil {
			os.Exit(1)
		}
	}
	os.Stdout.WriteString(buildinfo.Version())
}
`,
}

// TestMake builds an archive of the same commit in two clones. Both must have the same bytes.
func TestMake(t *testing.T) {
	needs.Seconds(t)
	origin := t.TempDir()
	for name, text := range small {
		testfile.Write(t, filepath.Join(origin, name), text)
	}
	for _, args := range [][]string{
		{"init", "--quiet"},
		{"add", "."},
		{"-c", "user.name=You", "-c", "user.email=you@example.org", "commit", "--quiet", "-m", "First"},
	} {
		git(t, origin, args...)
	}
	commit := git(t, origin, "rev-parse", "HEAD")[:12]
	var archives [2][]byte
	for i := range archives {
		clone, to := filepath.Join(t.TempDir(), "clone"), t.TempDir()
		git(t, origin, "clone", "--quiet", origin, clone)
		var said strings.Builder
		if err := Make(t.Context(), &said, clone, to, "linux/amd64"); err != nil {
			t.Fatalf("%v\n%s", err, &said)
		}
		name := "gossiprpc-" + buildinfo.Release + "+" + commit + "-linux-amd64.tar.gz"
		var err error
		if archives[i], err = os.ReadFile(filepath.Join(to, name)); err != nil {
			t.Fatal(err)
		}
		if sums, err := os.ReadFile(filepath.Join(to, Sums)); err != nil || !strings.HasSuffix(string(sums), "  "+name+"\n") {
			t.Errorf("checksums %q, %v", sums, err)
		}
	}
	if !bytes.Equal(archives[0], archives[1]) {
		t.Error("the archives of two clones differ")
	}
	var names []string
	for _, line := range listTar(t, archives[0]) {
		name, rest, _ := strings.Cut(line, " ")
		_, name, _ = strings.Cut(name, "/")
		if !strings.HasPrefix(name, "source/") || name == "source/go.mod" {
			names = append(names, name)
		}
		if name == "completion/gossiprpc.bash" && !strings.Contains(rest, commit+"\n") {
			t.Errorf("the program was not told its commit: %q", rest)
		}
	}
	want := "LICENSES-OF-LIBRARIES README.md completion/_gossiprpc completion/gossiprpc.bash completion/gossiprpc.fish " +
		"docs/API.md gossipnode gossiprpc monitor provider site/index.html source/go.mod"
	if got := strings.Join(names, " "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "git", args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}
