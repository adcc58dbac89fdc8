package needs

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var _ = flag.Bool("rewrite", false, "for TestSizes")

const printSizes = "NEEDS_PRINT_SIZES"

// TestSizes runs this test program with each way to choose a set of tests.
func TestSizes(t *testing.T) {
	Source(t)
	if os.Getenv(printSizes) != "" {
		t.Run("seconds", func(t *testing.T) { Seconds(t) })
		t.Run("minutes", func(t *testing.T) { Minutes(t) })
		return
	}
	for _, c := range []struct{ variable, flags, want string }{
		{"", "", "TEST_LONG=on TEST_ALL=on"},
		{Long, "", "TEST_ALL=on seconds"},
		{All, "", "seconds minutes"},
		{"", "-test.run=Sizes", "TEST_ALL=on seconds"},
		{"", "-rewrite", "TEST_ALL=on seconds"},
		{Long, "-test.short -test.run=Sizes", "TEST_LONG=on TEST_ALL=on"},
		{All, "-test.short", "TEST_LONG=on TEST_ALL=on"},
	} {
		flags := strings.Fields("-test.v -test.skip=Cache|Port|Listen " + c.flags)
		cmd := exec.CommandContext(t.Context(), os.Args[0], flags...)
		cmd.Env = append(cmd.Environ(), printSizes+"=on", Long+"=", All+"=")
		if c.variable != "" {
			cmd.Env = append(cmd.Env, c.variable+"=on")
		}
		out, err := cmd.CombinedOutput()
		var got []string // the advice of each skip, then the tests that have run
		for _, m := range regexp.MustCompile(`(TEST_\w+=on)|PASS: TestSizes/(\w+)`).FindAllSubmatch(out, -1) {
			got = append(got, string(m[1])+string(m[2]))
		}
		if err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %q, error %v:\n%s", c, got, err, out)
		}
	}
}

// TestCacheSeesEdits runs go test in a module with a copy of this package, and changes files that no test opens.
func TestCacheSeesEdits(t *testing.T) {
	Seconds(t)
	root := t.TempDir()
	if err := os.CopyFS(filepath.Join(root, "needs"), os.DirFS(".")); err != nil {
		t.Fatal(err)
	}
	write := func(file, text string) {
		file = filepath.Join(root, file)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("go.mod", "module m\ngo 1.27.0\n")
	write("magefile.go", "")
	write("accept/x_test.go", `package x; import ("testing"; "m/needs")
		func Test(t *testing.T) { t.Chdir(t.TempDir()); needs.Processes(t) }`)
	for i, c := range []struct {
		file   string
		cached bool
	}{
		{"monitor/assets/page.html", false}, // the first run
		{"runs/1/log.txt", true},
		{"mage_output_file.go", true},
		{"monitor/assets/page.html", false},
		{"monitor/new.go", false},
		{"magefile.go", false},
		{"new/folder.txt", false},
	} {
		write(c.file, fmt.Sprint(i))
		version, err := Version(root)
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasPrefix(c.file, "new/") { // plain go test sees all the other edits
			t.Setenv(SourceVersion, version)
		}
		cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "./accept")
		cmd.Dir = root
		cmd.Env = append(cmd.Environ(), "GOFLAGS=-buildvcs=false") // the user's flags may turn the cache off
		if out, err := cmd.CombinedOutput(); err != nil || strings.Contains(string(out), "(cached)") != c.cached {
			t.Errorf("after writing %s: error %v, want cached=%v:\n%s", c.file, err, c.cached, out)
		}
	}
}
