package recording

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// listing returns the files of the working folder as name=contents.
func listing(t *testing.T) string {
	t.Helper()
	names, err := filepath.Glob("*")
	if err != nil {
		t.Fatal(err)
	}
	for i, name := range names {
		text, _ := os.ReadFile(name) // a folder is listed as empty
		names[i] = fmt.Sprintf("%s=%s", name, text)
	}
	return strings.Join(names, " ")
}

func TestEarlierRecordsAreKept(t *testing.T) {
	for _, c := range []struct{ name, before, want string }{
		{"none", "", "r="},
		{"an empty one pushes none out", "r= r.1=a", "r= r.1=a"},
		{"a gap is filled", "r=a r.1=b r.3=c", "r= r.1=a r.2=b r.3=c"},
		{"only the oldest goes", "r=a r.1=b r.2=c r.3=d r.4=e r.5=f r.6=g", "r= r.1=a r.2=b r.3=c r.4=d r.5=e r.6=g"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for file := range strings.FieldsSeq(c.before) {
				name, text, _ := strings.Cut(file, "=")
				testfile.Write(t, name, text)
			}
			f, err := create("r")
			if err != nil {
				t.Fatal(err)
			}
			if err := f.Close(); err != nil || listing(t) != c.want {
				t.Errorf("%s, %v, want %s", listing(t), err, c.want)
			}
		})
	}
}

func TestALinkedPrivateRecordStaysSo(t *testing.T) {
	needs.Unix(t, "symbolic links and the modes of files")
	t.Chdir(t.TempDir())
	if err := errors.Join(os.WriteFile("r", []byte("old"), 0o600), os.Symlink("r", "link")); err != nil {
		t.Fatal(err)
	}
	f, err := create("link")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := create("r"); !strings.Contains(fmt.Sprint(err), "in use") {
		t.Errorf("a second start: %v, want the record to be in use although it is still empty", err)
	}
	if info, err := f.Stat(); err != nil || info.Mode() != 0o600 || listing(t) != "link= r= r.1=old" {
		t.Errorf("%s, and the new record is %v, %v", listing(t), info, err)
	}
}
