package viewer_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// untyped are the scripts without JSDoc types. All others must pass tsc and eslint.
var untyped = strings.Fields(`
	acts.js address.js app.js calls.js chronicle.js colours.js controls.js course.js dom.js episode.js
	history.js lenses.js matrix.js panels.js picture.js player.js plots.js prediction.js prose.js
	results.js ring.js seats.js settings.js source.js state.js surface.js theatre.js timeline.js view.js why.js
	words.js`)

func typed(path string) bool { return !slices.Contains(untyped, filepath.Base(path)) }

// checker runs a program that checks scripts, and returns its output and whether it has found nothing.
func checker(t *testing.T, program string, args ...string) (string, bool) {
	t.Helper()
	if _, err := exec.LookPath(program); err != nil {
		t.Skipf("no %s here", program)
	}
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Env = append(os.Environ(), "NODE_PATH=/usr/share/nodejs") // Debian's modules, for a Node.js from elsewhere
	out, err := cmd.CombinedOutput()
	if exit := (*exec.ExitError)(nil); err != nil && (!errors.As(err, &exit) || len(out) == 0) {
		t.Fatalf("%s: %v", program, err)
	}
	return string(out), err == nil
}

func TestScriptsHaveTypes(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	out, _ := checker(t, "tsc", "--project", ".", "--pretty", "false") // it also reports on the untyped scripts
	for line := range strings.Lines(out) {
		if path, _, _ := strings.Cut(line, "("); typed(path) && !strings.HasPrefix(line, "  ") {
			t.Error(strings.TrimSpace(line))
		}
	}
}

func TestScriptsPassESLint(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	paths, err := filepath.Glob("assets/*.js")
	if err != nil {
		t.Fatal(err)
	}
	paths = slices.DeleteFunc(paths, func(path string) bool { return !typed(path) })
	if out, clean := checker(t, "eslint", append([]string{"--format", "unix"}, paths...)...); !clean {
		t.Error(out)
	}
}
