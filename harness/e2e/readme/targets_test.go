//go:build !windows

package readme

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// listed runs mage, and returns the names in the list that it prints. The list must fit the width of a terminal.
func listed(t *testing.T, argument string) (names []string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "tool", "mage", argument)
	cmd.Dir, cmd.Stderr = root, t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	for line := range strings.Lines(string(out)) {
		if len(strings.TrimRight(line, "\n")) > 80 {
			t.Errorf("%s: want at most 80 columns: %s", cmd, line)
		}
		if strings.HasPrefix(line, "  ") {
			names = append(names, strings.Fields(line)[0])
		}
	}
	return names
}

// namedTarget matches a command line of mage, and a hint's pair of a command and a target.
var namedTarget = regexp.MustCompile(
	`go tool mage (dev )?([a-z][a-z:]*[a-z])|\.Command\("[a-z -]+"(?:\+\w+)?, "([a-z:]+)(?: "\+\w+|")\)\)`)

// TestNamedTargetsExist checks the targets that pages, messages and scripts tell the user to run.
func TestNamedTargetsExist(t *testing.T) {
	needs.Seconds(t)
	known := map[string][]string{"": listed(t, "-l"), "dev ": listed(t, "dev")}
	if n := len(known[""]); n > 30 {
		t.Errorf("%d targets, want a list that fits on a screen", n)
	}
	checked := 0
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "runs", "dist", "figures"}, name):
			return fs.SkipDir
		case name == "CHANGELOG.md" || name == "mage_output_file.go" || strings.HasSuffix(name, "_test.go"):
		case name == ".ci/run" || slices.Contains([]string{".go", ".md", ".txt", ".yml", ".sh", ".js"}, path.Ext(name)):
			for _, found := range namedTarget.FindAllStringSubmatch(testfile.Text(t, path.Join(root, name)), -1) {
				if checked++; !slices.Contains(known[found[1]], found[2]+found[3]) {
					t.Errorf("%s names a target that does not exist: %s", name, found[0])
				}
			}
		}
		return nil
	})
	if err != nil || checked < 50 {
		t.Errorf("%v; found %d targets, want 50 or more", err, checked)
	}
}
