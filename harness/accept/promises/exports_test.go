package promises

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestLibrary compares all exported names of the library, and their types, with the list.
func TestLibrary(t *testing.T) {
	listed, have := compareNames(t, "library", "gossipnode/member", "gossipnode/member/membertest")
	for _, name := range have {
		if !slices.Contains(listed, name) {
			t.Errorf("testdata/released.txt lacks the line %q, which promises to keep that name", "library "+name)
		}
	}
}

// TestPackages checks the other packages that programs may import. Their new names are listed at a release.
func TestPackages(t *testing.T) {
	compareNames(t, "package", "gossipnode/agent", "gossipnode/protocol", "harness/sim", "harness/scenario")
}

// compareNames checks that the packages in these folders export all listed names of a kind.
func compareNames(t *testing.T, kind string, folders ...string) (listed, have []string) {
	t.Helper()
	for _, folder := range folders {
		files, err := filepath.Glob("../../../" + folder + "/*.go")
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: %d files, %v", folder, len(files), err)
		}
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for _, name := range exported(parsed) {
				have = append(have, path.Base(folder)+" "+name)
			}
		}
	}
	for _, words := range released(t, kind) {
		name := strings.Join(words, " ")
		if listed = append(listed, name); !slices.Contains(have, name) {
			t.Errorf("no longer exported: %s", name)
		}
	}
	return listed, have
}

// exported returns the exported names of a file with their types: "Join func(...) ...", and fields and
// methods as "Config.Name string".
func exported(file *ast.File) (all []string) {
	add := func(of string, name *ast.Ident, kind ast.Expr) {
		if name.IsExported() {
			all = append(all, strings.TrimSpace(of+name.Name+" "+typeText(kind)))
		}
	}
	for _, d := range file.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			of := receiver(d)
			if of == "" || ast.IsExported(of) {
				add(of, d.Name, d.Type)
			}
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				switch s := spec.(type) {
				case *ast.ValueSpec:
					for _, name := range s.Names {
						add("", name, nil)
					}
				case *ast.TypeSpec:
					fields, isStruct := s.Type.(*ast.StructType)
					if !isStruct {
						add("", s.Name, s.Type)
						continue
					}
					add("", s.Name, ast.NewIdent("struct"))
					for _, f := range fields.Fields.List {
						for _, name := range fieldNames(f) {
							if s.Name.IsExported() {
								add(s.Name.Name+".", name, f.Type)
							}
						}
					}
				}
			}
		}
	}
	return all
}

// receiver returns the type of a method with a dot, or "" for a function.
func receiver(d *ast.FuncDecl) string {
	if d.Recv == nil {
		return ""
	}
	return strings.TrimPrefix(types.ExprString(d.Recv.List[0].Type), "*") + "."
}

// fieldNames returns the names of a field. An embedded field is called as its type.
func fieldNames(f *ast.Field) []*ast.Ident {
	if len(f.Names) > 0 {
		return f.Names
	}
	name := types.ExprString(f.Type)
	return []*ast.Ident{ast.NewIdent(name[strings.LastIndex(name, ".")+1:])}
}

// typeText returns a type without the names of parameters, which may change.
func typeText(kind ast.Expr) string {
	if kind == nil {
		return ""
	}
	ast.Inspect(kind, func(n ast.Node) bool {
		if f, ok := n.(*ast.FuncType); ok {
			for _, list := range []*ast.FieldList{f.Params, f.Results} {
				if list != nil {
					list.List = unnamed(list.List)
				}
			}
		}
		return true
	})
	return types.ExprString(kind)
}

func unnamed(named []*ast.Field) (all []*ast.Field) {
	for _, f := range named {
		for range max(1, len(f.Names)) {
			all = append(all, &ast.Field{Type: f.Type})
		}
	}
	return all
}
