package needs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// mentions has the names that each top-level declaration in a package's tests uses, such as "start" or "exec.Command".
type mentions map[string][]string

func (m mentions) add(name string, declaration ast.Node) {
	for node := range ast.Preorder(declaration) {
		switch n := node.(type) {
		case *ast.CallExpr:
			if function, ok := n.Fun.(*ast.Ident); ok {
				m[name] = append(m[name], function.Name)
			}
		case *ast.SelectorExpr:
			m[name] = append(m[name], "."+n.Sel.Name) // it may be a method
			if pkg, ok := n.X.(*ast.Ident); ok {
				m[name] = append(m[name], pkg.Name+"."+n.Sel.Name)
			}
		}
	}
}

func (m mentions) addFile(file *ast.File) {
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.FuncDecl:
			if n.Recv != nil {
				m.add("."+n.Name.Name, n)
			} else {
				m.add(n.Name.Name, n)
			}
			return false
		case *ast.ValueSpec:
			m.add(n.Names[0].Name, n)
		}
		return true
	})
}

// reaches reports whether a declaration uses one of the names, directly or through helpers.
func (m mentions) reaches(from string, names []string, seen map[string]bool) bool {
	if seen[from] {
		return false
	}
	seen[from] = true
	return slices.Contains(names, from) ||
		slices.ContainsFunc(m[from], func(next string) bool { return m.reaches(next, names, seen) })
}

// TestCacheKnowsAllPrograms checks that each test of the module that starts a program calls [Source].
func TestCacheKnowsAllPrograms(t *testing.T) {
	starting := strings.Fields("exec.Command exec.CommandContext tools.Output tools.OutputIn local.Build")
	declaring := strings.Fields(`Source Seconds needs.Source needs.Seconds needs.Minutes needs.Processes
		needs.Containers needs.Browser needs.Program needs.Swarm needs.Kubernetes`)
	packages := map[string]mentions{}
	err := filepath.WalkDir("../..", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && slices.Contains(generated, strings.TrimPrefix(filepath.ToSlash(path), "../../")) {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		if packages[filepath.Dir(path)] == nil {
			packages[filepath.Dir(path)] = mentions{}
		}
		packages[filepath.Dir(path)].addFile(file)
		return nil
	})
	found := 0
	for folder, m := range packages {
		for name := range m {
			if !strings.HasPrefix(name, "Test") || name == "TestMain" || !m.reaches(name, starting, map[string]bool{}) {
				continue
			}
			if found++; !m.reaches(name, declaring, map[string]bool{}) {
				t.Errorf("%s: %s starts a program, want a call of needs.Source", folder, name)
			}
		}
	}
	if err != nil || found < 50 {
		t.Errorf("%d tests start programs, want at least 50: %v", found, err)
	}
}
