package sim

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strings"
	"testing"
)

// vocabulary lists all names that the simulator may use from packages with rules: the
// constructors of machines, and the arguments of hooks and meters. If the simulator needs
// a function that makes a decision, that decision belongs in a machine.
var vocabulary = map[string]string{
	"protocol":  "Acquaintance NewAcquaintance Spec Event Effect OpinionChanged",
	"catalog":   "ByName DefaultParameters Parameters StyleOf Library Guest SWIM Opaque Leaves Listed Changed",
	"process":   "New Config Machine Node Observer Unheard",
	"core":      "New DefaultConfig Config Core Observer",
	"registry":  "NewProvider Config",
	"consensus": "State Input Event Failed Alive",
	"testcase":  "Result",
}

// TestTheSimulatorHoldsNoRule checks that the simulator holds no rule of a node, the
// monitor or the provider. It allows only the names in vocabulary.
func TestTheSimulatorHoldsNoRule(t *testing.T) {
	files, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, f := range files {
		if !strings.HasSuffix(f.Name(), ".go") || strings.HasSuffix(f.Name(), "_test.go") {
			continue
		}
		for _, word := range foreignWords(t, f.Name()) {
			pkg, name, _ := strings.Cut(word, ".")
			seen[word] = true
			if !slices.Contains(strings.Fields(vocabulary[pkg]), name) {
				t.Errorf("%s uses %s, which is no word of the simulator's", f.Name(), word)
			}
		}
	}
	for _, word := range []string{"process.New", "core.New", "registry.NewProvider"} {
		if !seen[word] {
			t.Errorf("no file uses %s: the test looks at the wrong files", word)
		}
	}
}

// foreignWords lists the names that a file uses from the packages in vocabulary.
func foreignWords(t *testing.T, file string) []string {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	var words []string
	ast.Inspect(parsed, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok {
			if of, ok := s.X.(*ast.Ident); ok && of.Obj == nil && vocabulary[of.Name] != "" {
				words = append(words, of.Name+"."+s.Sel.Name)
			}
		}
		return true
	})
	return words
}
