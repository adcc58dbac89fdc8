package harness

import (
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// This file has the rules for imports that ARCHITECTURE.md states. They do not apply to tests.

var folderRow = regexp.MustCompile("(?m)^\\| `([\\w./]+)` \\|")

// folders returns the folders of the module. Each may import only those before it. README.md has those of the harness.
func folders(t *testing.T) []string {
	t.Helper()
	page := testfile.Read(t, "README.md")
	all := strings.Fields("internal gossipnode monitor provider deploy docs nodes")
	for _, row := range folderRow.FindAllSubmatch(page, -1) {
		all = append(all, path.Join("harness", string(row[1])))
	}
	return all
}

// pure has the packages that do no I/O, read no clock, start no goroutine, and use no global random source.
var pure = strings.Fields(`internal/consensus internal/gossip internal/machine internal/textfile internal/wire/size
	internal/wire/statesfile gossipnode/agreement gossipnode/bounds gossipnode/detector gossipnode/door
	gossipnode/door/textbook gossipnode/process gossipnode/protocol gossipnode/swim monitor/core
	gossipnode/catalog gossipnode/internal/adapters gossipnode/internal/voting
	monitor/feed monitor/testcase provider/registry harness/internal/grading/check/judge harness/internal/script/rules
	harness/internal/script/scriptgen harness/internal/replay/story harness/internal/script/timeline harness/internal/replay/webfeed
	harness/internal/plan`)

// besidePure has the other packages that a pure one may import, for their types or for one pure function.
var besidePure = strings.Fields(`harness internal/panics internal/viewer internal/xmlrpc golang.org/x/text
	harness/internal/detectors harness/internal/script/syntax`)

// module is not a constant, because publishing renames it.
var module = path.Dir(reflect.TypeFor[listed]().PkgPath())

type listed struct {
	ImportPath, Dir           string
	Imports, GoFiles          []string
	TestImports, XTestImports []string
}

func (p listed) folder() string { return strings.TrimPrefix(p.ImportPath, module+"/") }

// own returns the folders of this module among some import paths.
func own(paths []string) (folders []string) {
	for _, path := range paths {
		if folder, ok := strings.CutPrefix(path, module+"/"); ok {
			folders = append(folders, folder)
		}
	}
	return folders
}

func within(path string, parents ...string) bool {
	return slices.ContainsFunc(parents, func(p string) bool { return path == p || strings.HasPrefix(path, p+"/") })
}

func listPackages(t *testing.T) []listed {
	t.Helper()
	needs.Source(t)
	cmd := exec.CommandContext(t.Context(), "go", "list",
		"-json=ImportPath,Dir,Imports,GoFiles,TestImports,XTestImports", "../...")
	cmd.Env = append(cmd.Environ(), "GOOS=linux") // other systems leave files out
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var all []listed
	for d := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p listed
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
	return all
}

// place returns the index of the folder to which a package belongs, or -1.
func place(order []string, pkg string) int {
	return slices.IndexFunc(order, func(folder string) bool {
		return pkg == folder || folder != "harness" && within(pkg, folder)
	})
}

// objections returns the imports of the packages that break a rule.
func objections(order []string, packages []listed) (all []string) {
	for _, p := range packages {
		from := p.folder()
		if place(order, from) < 0 {
			all = append(all, from+" is in no folder of harness/README.md")
		}
		for _, to := range own(p.Imports) {
			if why := objection(order, from, to); why != "" {
				all = append(all, from+" imports "+to+", but "+why)
			}
		}
	}
	return all
}

// objection returns the rule that forbids one package to import another, or "".
func objection(order []string, from, to string) string {
	switch {
	case place(order, to) > place(order, from):
		return "that comes later in the order of folders"
	case slices.Contains(pure, from) && !slices.Contains(pure, to) && !slices.Contains(besidePure, to):
		return "a pure package imports only pure ones"
	case within(from, "harness/internal/backend") && within(to, "gossipnode", "monitor", "provider") && !slices.Contains(pure, to):
		return "a backend starts the programs as processes"
	case from == "harness/internal/script/rules" && to != "internal/gossip":
		return "the rules must not depend on the code that they check"
	}
	return ""
}

func TestImports(t *testing.T) {
	packages := listPackages(t)
	if len(packages) < 100 {
		t.Fatalf("go list found only %d packages", len(packages))
	}
	for _, text := range objections(folders(t), packages) {
		t.Error(text)
	}
}

func TestEachRuleObjects(t *testing.T) {
	importing := func(from, to string) listed {
		return listed{ImportPath: module + "/" + from, Imports: []string{module + "/" + to}}
	}
	for want, packages := range map[string][]listed{
		"":                {importing("harness/internal/chaos/new", "harness/sim"), importing("monitor/core", "internal/gossip")},
		"comes later":     {importing("monitor/program", "harness")},
		"in no folder":    {{ImportPath: module + "/harness/new"}},
		"only pure ones":  {importing("gossipnode/protocol", "internal/wire")},
		"as processes":    {importing("harness/internal/backend/local", "monitor/service")},
		"that they check": {importing("harness/internal/script/rules", "gossipnode/protocol")},
	} {
		if got := strings.Join(objections(folders(t), packages), "; "); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("objections %q, want %q", got, want)
		}
	}
}

func TestPurePackages(t *testing.T) {
	found := 0
	for _, p := range listPackages(t) {
		if !slices.Contains(pure, p.folder()) {
			continue
		}
		found++
		for _, path := range p.Imports {
			if doesIO(path) || isForeign(path) && !within(path, besidePure...) {
				t.Errorf("%s imports %s", p.folder(), path)
			}
		}
		for _, file := range p.GoFiles {
			checkPure(t, filepath.Join(p.Dir, file))
		}
	}
	if found != len(pure) {
		t.Errorf("only %d of the %d pure packages exist", found, len(pure))
	}
}

// isForeign reports whether a package belongs to another module, and not to the standard library.
func isForeign(path string) bool {
	first, _, _ := strings.Cut(path, "/")
	return strings.Contains(first, ".")
}

func doesIO(path string) bool {
	for _, p := range []string{
		"os", "net", "syscall", "log", "context", "database", "embed", "io/fs", "io/ioutil",
		"path/filepath", "crypto/rand", "runtime", "testing", "unsafe",
	} {
		if within(path, p) && path != "net/netip" { // netip only parses addresses
			return true
		}
	}
	return false
}

// checkPure reports uses of the clock and of the global random source.
func checkPure(t *testing.T, file string) {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(parsed, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			t.Errorf("%s starts a goroutine", file)
		case *ast.SelectorExpr:
			if of, ok := n.X.(*ast.Ident); ok && impure(of.Name, n.Sel.Name) {
				t.Errorf("%s uses %s.%s", file, of.Name, n.Sel.Name)
			}
		}
		return true
	})
}

func impure(of, name string) bool {
	switch of {
	case "time":
		return slices.Contains([]string{
			"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer",
			"NewTicker",
		}, name)
	case "rand":
		return slices.Contains([]string{
			"Int", "IntN", "Int32", "Int32N", "Int64", "Int64N", "Uint32", "Uint32N",
			"Uint64", "Uint64N", "UintN", "N", "Float32", "Float64", "NormFloat64", "ExpFloat64", "Perm", "Shuffle",
		}, name)
	}
	return false
}

// TestLightBuilds checks the dependencies of what must build quickly or stay small. With an empty build cache, the
// heavy modules would delay the first mage demo by more than a minute.
func TestLightBuilds(t *testing.T) {
	needs.Source(t)
	support := module + "/harness/internal/support/"
	heavy := "gonum.org github.com/moby go.opentelemetry.io github.com/chromedp github.com/evanw " + module + "/harness/internal/dev"
	for _, c := range []struct {
		what, tag, folder string
		allowed           string // empty: all but the heavy modules
	}{
		{
			"the magefile", "mage", ".",
			"github.com/magefile/mage " + module + "/harness/mage " + support + "targets " + support + "junit",
		},
		{"gossiprpc, as mage builds it", "light", "./harness/gossiprpc", ""},
		{"the simulator for browsers", "", "./harness/internal/lab/websim", ""},
		{"the library", "", "./gossipnode/member", "golang.org/x " + module + "/gossipnode " + module + "/internal"},
	} {
		cmd := exec.CommandContext(t.Context(), "go", "list", "-C", "..", "-deps", "-tags", c.tag,
			"-f", "{{if not .Standard}}{{.ImportPath}}{{end}}", c.folder)
		out, err := cmd.Output()
		if err != nil || len(out) == 0 {
			t.Fatalf("%s: go list names no package: %v", c.what, err)
		}
		for path := range strings.FieldsSeq(string(out)) {
			allowed := c.allowed == "" || path == module || within(path, strings.Fields(c.allowed)...)
			if !allowed || within(path, strings.Fields(heavy)...) {
				t.Errorf("%s depends on %s", c.what, path)
			}
		}
	}
}

// TestPropertiesLeaveNothing checks that a failing property writes no file to testdata. Other tests
// would read the file as a test case.
func TestPropertiesLeaveNothing(t *testing.T) {
	checked := 0
	for _, p := range listPackages(t) {
		imports := append(p.TestImports, p.XTestImports...)
		if !slices.Contains(imports, "pgregory.net/rapid") {
			continue
		}
		checked++
		if !slices.Contains(imports, module+"/internal/property") {
			t.Errorf("the tests of %s use rapid and do not import internal/property", p.ImportPath)
		}
	}
	if checked == 0 {
		t.Error("no package uses rapid")
	}
}
