package start

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"

	"gossiprpc/harness/internal/support/targets"
)

// reportedTargets returns the targets on mage's command line that write junit.xml, each with its arguments. If mage
// will refuse a target, the rest of the line is the last entry.
func reportedTargets(line []string) (reported []string, _ error) {
	flags := flag.NewFlagSet("mage", flag.ContinueOnError) // those of a magefile that was built by mage -compile
	for _, name := range []string{"v", "l", "h"} {
		flags.Bool(name, false, "")
	}
	flags.Duration("t", 0, "")
	if err := flags.Parse(line); err != nil {
		return nil, err
	}
	counts, err := argumentCounts()
	if err != nil {
		return nil, fmt.Errorf("read mage's targets: %w", err)
	}
	for rest := flags.Args(); len(rest) > 0; {
		name := strings.ToLower(rest[0])
		n, known := counts[name]
		if !known || n >= len(rest) {
			return append(reported, strings.Join(rest, " ")), nil
		}
		if target, _ := targets.Named(name); target.JUnit {
			reported = append(reported, strings.Join(rest[:1+n], " "))
		}
		rest = rest[1+n:]
	}
	return reported, nil
}

// argumentCounts returns the number of arguments of each target in the working directory's magefiles.
func argumentCounts() (map[string]int, error) {
	paths, err := filepath.Glob("[^._]*.go")
	if err != nil {
		return nil, err
	}
	counts := map[string]int{}
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for _, declaration := range file.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok && f.Name.IsExported() {
				name, n := signature(f)
				counts[name] = n
				counts[strings.TrimSuffix(name, ":default")] = n // as in the magefile's Aliases
			}
		}
	}
	return counts, nil
}

// signature returns a target's name in lower case, and the number of its arguments on the command line.
func signature(f *ast.FuncDecl) (name string, arguments int) {
	name, arguments = f.Name.Name, f.Type.Params.NumFields()
	if f.Recv != nil {
		name = fmt.Sprint(f.Recv.List[0].Type, ":", name)
	}
	if arguments > 0 {
		if t, ok := f.Type.Params.List[0].Type.(*ast.SelectorExpr); ok && t.Sel.Name == "Context" {
			arguments--
		}
	}
	return strings.ToLower(name), arguments
}
