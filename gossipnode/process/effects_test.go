package process_test

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/needs"
)

// TestApplyHasACaseForEachEffect does what the compiler cannot, because a [protocol.Effect] may have any type.
// It compares the types that the source passes to emit or Emit with the cases of Machine.apply.
func TestApplyHasACaseForEachEffect(t *testing.T) {
	effect := reflect.TypeFor[protocol.Effect]()
	isEffect := func(typ types.Type) bool { return typ.String() == effect.PkgPath()+"."+effect.Name() }
	emitted, applied := map[string]bool{}, map[string]bool{}
	inspectSource(t, path.Dir(effect.PkgPath()), func(info *types.Info, n ast.Node) {
		switch n := n.(type) {
		case *ast.CallExpr:
			method, ok := n.Fun.(*ast.SelectorExpr)
			if ok && strings.EqualFold(method.Sel.Name, "emit") && !isEffect(info.TypeOf(n.Args[0])) &&
				isEffect(info.TypeOf(method).(*types.Signature).Params().At(0).Type()) {
				emitted[info.TypeOf(n.Args[0]).String()] = true
			}
		case *ast.FuncDecl:
			if n.Name.Name != "apply" || info.Defs[n.Name].Pkg().Name() != "process" {
				return
			}
			for inner := range ast.Preorder(n) {
				if clause, ok := inner.(*ast.CaseClause); ok {
					for _, typ := range clause.List {
						applied[info.TypeOf(typ).String()] = true
					}
				}
			}
		}
	})
	if len(emitted) == 0 {
		t.Fatal("no effect was found")
	}
	if d := cmp.Diff(slices.Sorted(maps.Keys(emitted)), slices.Sorted(maps.Keys(applied))); d != "" {
		t.Errorf("emitted without a case in apply -, never emitted +:\n%s", d)
	}
}

// inspectSource visits the syntax of this package, and of its dependencies whose import paths begin with prefix.
func inspectSource(t *testing.T, prefix string, visit func(*types.Info, ast.Node)) {
	t.Helper()
	needs.Source(t)
	const format = "{{.ImportPath}}\t{{.Export}}\t{{.Dir}}\t{{join .GoFiles \" \"}}"
	list, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-export", "-f", format).Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	set, exports := token.NewFileSet(), map[string]string{}
	config := types.Config{Importer: importer.ForCompiler(set, "gc", func(pkg string) (io.ReadCloser, error) {
		return os.Open(exports[pkg])
	})}
	for line := range strings.Lines(string(list)) { // each package comes after its dependencies
		fields := strings.Split(line, "\t")
		pkg, export, dir, names := fields[0], fields[1], fields[2], fields[3]
		if exports[pkg] = export; !strings.HasPrefix(pkg, prefix) {
			continue
		}
		var files []*ast.File
		for name := range strings.FieldsSeq(names) {
			file, err := parser.ParseFile(set, filepath.Join(dir, name), nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
		}
		info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}}
		if _, err := config.Check(pkg, set, files, info); err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			for n := range ast.Preorder(file) {
				visit(info, n)
			}
		}
	}
}
