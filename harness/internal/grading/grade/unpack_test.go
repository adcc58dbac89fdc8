package grade

import (
	"archive/zip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// zipOf returns a ZIP file whose files all have the same text.
func zipOf(t *testing.T, text string, names ...string) string {
	t.Helper()
	var packed strings.Builder
	w := zip.NewWriter(&packed)
	for _, name := range names {
		f, err := w.Create(name)
		if err == nil {
			_, err = io.WriteString(f, text)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return packed.String()
}

func put(t *testing.T, path, text string) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o755)); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestLocate(t *testing.T) {
	for _, c := range []struct{ files, text, command, want string }{
		{files: "node.py command old/node.py old.zip", want: "in ."},
		{files: "a/b/node.rb __MACOSX/a/node.rb .DS_Store report.pdf", want: "in a/b"},
		{files: "a/Main.PY a/._Main.PY venv/lib/node.py", want: "in a"},
		{files: "a/src/main.py", command: "python3 ./src/main.py {port}", want: "in a"},
		{files: "Makefile src/node.py", command: "make PORT={port}", want: "in ."},
		{files: "upload/A.ZIP", text: zipOf(t, "", "a/node.py", "__MACOSX/a/._node.py"), want: "in a"},
		{files: "a.zip", text: zipOf(t, "", "L\x94sung\\", "L\x94sung\\node.py"), want: "in L_sung"},
		{files: "class.zip", text: zipOf(t, "", "a/node.py", "b/node.py"), want: "programs in a, b, want one"},
		{files: "a.zip", text: zipOf(t, "", "../node.py"), want: "escapes"},
		{files: "a.zip", text: zipOf(t, strings.Repeat("0", 600<<10), "a", "b"), want: "more than 1 MB"},
		{files: "a.zip", text: "Rar!", want: "not a valid zip file"},
		{files: "a.py b.py c.rar", want: "it has a.py, b.py, c.rar, want a file command"},
		{files: ".DS_Store", want: "it has no files"},
	} {
		home := t.TempDir()
		for file := range strings.FieldsSeq(c.files) {
			put(t, filepath.Join(home, file), c.text)
		}
		got, err := locate(home, c.command, 1<<20)
		place, found := strings.CutPrefix(c.want, "in ")
		if found && (err != nil || got != filepath.Join(home, place)) ||
			!found && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: %q, %v, want %q", c.files, got, err, c.want)
		}
	}
}

func TestAZipFileIsGraded(t *testing.T) {
	packed := zipOf(t, "touch new && ls # {port}", "team/node/command")
	results, _ := grade(t, usualLimits, put(t, filepath.Join(t.TempDir(), "team.zip"), packed))
	if got := output(t, results["team.zip"]); got != "command\nnew" {
		t.Errorf("the program sees %q", got)
	}
}
