// Package mistakes_test puts realistic bugs into the programs' source, and checks that the harness notices each.
package mistakes_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

const top = "../../.."

// switches is a file for each edited package. All mistakes go into one build, and a variable switches one of them on.
const switches = `package %s

import "os"

var switchedOn = os.Getenv("PLANTED_BUG")

func either[T any](on bool, wrong, right T) T {
	if on {
		return wrong
	}
	return right
}
`

// editedSources returns the texts of the files with mistakes, by their paths from the top of the project.
func editedSources(t *testing.T) map[string]string {
	t.Helper()
	sources := map[string]string{}
	for _, m := range mistakes {
		if sources[m.file] == "" {
			text := testfile.Text(t, filepath.Join(top, m.file))
			folder := filepath.Dir(m.file)
			sources[m.file] = text
			sources[filepath.Join(folder, "switches.go")] = fmt.Sprintf(switches, filepath.Base(folder))
		}
		for _, e := range m.edits {
			if n := strings.Count(sources[m.file], e.right); n != 1 {
				t.Fatalf("%s: %s has %q %d times, want once", m.name, m.file, e.right, n)
			}
			fill := strings.NewReplacer("ON", fmt.Sprintf("(switchedOn == %q)", m.name), "RIGHT", e.right)
			sources[m.file] = strings.Replace(sources[m.file], e.right, fill.Replace(e.wrong), 1)
		}
	}
	return sources
}

// build returns the path of a program gossiprpc that has all mistakes.
func build(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	write := func(name string, text []byte) string {
		path := filepath.Join(dir, name)
		testfile.Write(t, path, text)
		return path
	}
	replaced := map[string]string{}
	for file, text := range editedSources(t) {
		replaced[file] = write(fmt.Sprint(len(replaced), ".go"), []byte(text))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(dir, "gossiprpc.exe")
	cmd := exec.CommandContext(t.Context(), "go", "build", "-C", top, "-tags", "light",
		"-overlay", write("overlay.json", overlay), "-o", program, "./harness/gossiprpc")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("build with the mistakes: %v\n%s", err, out)
	}
	return program
}

// scenario runs a script with one mistake, or the twelve cases if the script is empty. It returns the exit code, and
// the output as one line.
func scenario(t *testing.T, program, script, mistake, seed string) (int, string) {
	t.Helper()
	dir, name := t.TempDir(), "all"
	if script != "" {
		name = filepath.Join(dir, "script.txt")
		testfile.Write(t, name, strings.ReplaceAll(script, "; ", "\n"))
	}
	cmd := exec.CommandContext(t.Context(), program, "scenario", name, "--backend", "sim", "--seed", seed)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "PLANTED_BUG="+mistake)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), strings.Join(strings.Fields(string(out)), " ")
}

// TestMistakesFitTheSource fails at once if a change of the source has made an edit stale.
func TestMistakesFitTheSource(t *testing.T) {
	sources := editedSources(t)
	for _, m := range mistakes {
		if !strings.Contains(sources[m.file], fmt.Sprintf("switchedOn == %q", m.name)) {
			t.Errorf("%s: no edit uses ON", m.name)
		}
	}
}

func TestEachMistakeFails(t *testing.T) {
	needs.Minutes(t)
	program := build(t)
	for _, seed := range []string{"1", "2", "3"} {
		for _, script := range append(slices.Collect(maps.Values(scripts)), "") {
			if code, out := scenario(t, program, script, "", seed); code != 0 {
				t.Fatalf("without a mistake, seed %s: exit code %d\n%s", seed, code, out)
			}
		}
		for _, m := range mistakes {
			t.Run(m.name+" "+seed, func(t *testing.T) {
				code, out := scenario(t, program, scripts[m.name], m.name, seed)
				if code != 1 || !regexp.MustCompile(m.message).MatchString(out) {
					t.Errorf("exit code %d, want 1 and the message %q\n%s", code, m.message, out)
				}
			})
		}
	}
}
