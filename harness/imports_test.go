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
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// This file has the rules for imports that ARCHITECTURE.md states. Only the one on aliases applies to tests.

// layers has the folders of the module, the lowest layer first. A package belongs to the longest folder that contains
// it. It may import from its own layer and from lower ones, so the programs never import the harness.
var layers = []string{
	"internal",
	"gossipnode",
	"monitor provider",
	"deploy docs nodes",
	"harness harness/choice harness/contestant harness/history harness/internal/model harness/internal/support",
	"harness/watch",
	"harness/backend harness/internal/backend harness/sim",
	"harness/exam",
	"harness/scenario",
	"harness/check harness/faults harness/grade harness/internal/lab harness/sim/steered",
	"harness/tasks harness/internal/tasks harness/measure harness/peers",
	"harness/gossiprpc harness/program harness/upkeep harness/accept",
}

// mutual has the pairs of folders in the harness that may import each other. In each, a released package lies in a
// folder of another layer, and moving it would leave more aliases than that is worth.
var mutual = [][2]string{
	{"scenario", "sim"},  // sim/steered runs scripts
	{"measure", "tasks"}, // tasks uses the worker pool and the tables in the root of measure
}

// pure has the packages that do no I/O, read no clock, start no goroutine, and use no global random source.
var pure = strings.Fields(`internal/consensus internal/gossip internal/machine internal/textfile internal/wire/size
	internal/wire/statesfile gossipnode/agreement gossipnode/bounds gossipnode/detector gossipnode/door
	gossipnode/door/textbook gossipnode/process gossipnode/protocol gossipnode/swim monitor/core
	monitor/feed monitor/testcase provider/registry harness/check/judge harness/internal/model/rules
	harness/internal/model/scriptgen harness/internal/model/story harness/internal/model/timeline harness/watch`)

// besidePure has the other packages that a pure one may import, for their types or for one pure function.
var besidePure = strings.Fields("harness internal/panics internal/viewer internal/xmlrpc golang.org/x/text")

// module is not a constant, because publishing renames it.
var module = path.Dir(reflect.TypeFor[listed]().PkgPath())

type listed struct {
	ImportPath, Dir           string
	Imports, GoFiles          []string
	TestImports, XTestImports []string
}

func (p listed) folder() string { return strings.TrimPrefix(p.ImportPath, module+"/") }

// isAliases reports whether the package only keeps a released import path.
func (p listed) isAliases() bool { return slices.Equal(p.GoFiles, []string{"aliases.go"}) }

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
		"-json=ImportPath,Dir,Imports,GoFiles,TestImports,XTestImports", module+"/...")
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

// layerOf returns the index of a package's layer, or -1.
func layerOf(folder string) int {
	best, longest := -1, 0
	for i, layer := range layers {
		for parent := range strings.FieldsSeq(layer) {
			if len(parent) > longest && (folder == parent || parent != "harness" && within(folder, parent)) {
				best, longest = i, len(parent)
			}
		}
	}
	return best
}

// groupOf returns the folder of the harness to which a package belongs: "tasks" for harness/tasks/settings, and also
// for harness/internal/tasks/batch.
func groupOf(folder string) string {
	group, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(folder, "harness/"), "internal/"), "/")
	return group
}

// objections returns the imports of the packages that break a rule.
func objections(packages []listed) (all []string) {
	var aliases []string
	for _, p := range packages {
		if p.isAliases() {
			aliases = append(aliases, p.folder())
		}
	}
	imported := map[[2]string]bool{}
	for _, p := range packages {
		from := p.folder()
		if layerOf(from) < 0 {
			all = append(all, from+" is in no layer")
		}
		for _, to := range own(slices.Concat(p.Imports, p.TestImports, p.XTestImports)) {
			// Tests elsewhere cannot import the harness's internal packages.
			if slices.Contains(aliases, to) && (within(from, "harness") || slices.Contains(own(p.Imports), to)) {
				all = append(all, from+" imports the deprecated "+to)
			}
		}
		for _, to := range own(p.Imports) {
			if why := objection(from, to); why != "" && !p.isAliases() {
				all = append(all, from+" imports "+to+", but "+why)
			}
			pair := [2]string{groupOf(from), groupOf(to)}
			if !within(from, "harness") || !within(to, "harness") || pair[0] == pair[1] || p.isAliases() {
				continue
			}
			imported[pair] = true
			if back := [2]string{pair[1], pair[0]}; imported[back] && !slices.Contains(mutual, pair) &&
				!slices.Contains(mutual, back) {
				all = append(all, "the folders "+pair[0]+" and "+pair[1]+" import each other")
			}
		}
	}
	return all
}

// objection returns the rule that forbids one package to import another, or "".
func objection(from, to string) string {
	switch {
	case layerOf(to) > layerOf(from):
		return "that is in a higher layer"
	case slices.Contains(pure, from) && !slices.Contains(pure, to) && !slices.Contains(besidePure, to):
		return "a pure package imports only pure ones"
	case groupOf(from) == "backend" && within(to, "gossipnode", "monitor", "provider") && !slices.Contains(pure, to):
		return "a backend starts the programs as processes"
	case from == "harness/internal/model/rules" && to != "internal/gossip":
		return "the rules must not depend on the code that they check"
	}
	return ""
}

func TestImports(t *testing.T) {
	packages := listPackages(t)
	if len(packages) < 100 {
		t.Fatalf("go list found only %d packages", len(packages))
	}
	for _, text := range objections(packages) {
		t.Error(text)
	}
}

func TestEachRuleObjects(t *testing.T) {
	importing := func(from, to string) listed {
		return listed{ImportPath: module + "/" + from, Imports: []string{module + "/" + to}}
	}
	old := listed{ImportPath: module + "/harness/tasks/hint", GoFiles: []string{"aliases.go"}}
	for want, packages := range map[string][]listed{
		"":                  {importing("harness/faults/new", "harness/sim"), importing("monitor/core", "internal/gossip")},
		"higher layer":      {importing("monitor/program", "harness")},
		"in no layer":       {{ImportPath: module + "/harness/new"}},
		"only pure ones":    {importing("gossipnode/protocol", "internal/wire")},
		"as processes":      {importing("harness/backend/local", "monitor/service")},
		"that they check":   {importing("harness/internal/model/rules", "gossipnode/protocol")},
		"the deprecated":    {old, importing("harness/program", "harness/tasks/hint")},
		"import each other": {importing("harness/check", "harness/faults"), importing("harness/faults/soak", "harness/check")},
	} {
		if got := strings.Join(objections(packages), "; "); !strings.Contains(got, want) || want == "" && got != "" {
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
	heavy := "gonum.org github.com/moby go.opentelemetry.io github.com/chromedp github.com/evanw " + module + "/harness/upkeep"
	for _, c := range []struct {
		what, tag, folder string
		allowed           string // empty: all but the heavy modules
	}{
		{
			"the magefile", "mage", ".",
			"github.com/magefile/mage " + module + "/harness/tasks/start " + support + "targets " + support + "junit",
		},
		{"gossiprpc, as mage builds it", "light", "./harness/gossiprpc", ""},
		{"the simulator for browsers", "", "./harness/sim/steered", ""},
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
