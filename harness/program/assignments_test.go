//go:build !light

package program

import (
	"os"
	"regexp"
	"strconv"
	"testing"

	"gossiprpc/internal/needs"
)

// TestTradeOffsOfTheManual runs two examples of EXPERIMENTS.md. More patience must end the mistakes, and cost time.
func TestTradeOffsOfTheManual(t *testing.T) {
	needs.Seconds(t)
	manual := fileText(t, "../../docs/EXPERIMENTS.md")
	scripts := map[string]string{}
	for _, name := range []string{"pauses", "phi"} {
		scripts[name] = fileText(t, "../../docs/figures/"+name+".txt")
	}
	t.Chdir(t.TempDir())
	for name, script := range scripts {
		pattern := `gossiprpc measure docs/figures/(` + name + `\.txt [^\n]* --plot (\w+),(\w+))`
		example := regexp.MustCompile(pattern).FindStringSubmatch(manual)
		if example == nil {
			t.Fatalf("EXPERIMENTS.md has no command for %s.txt", name)
		}
		if err := os.WriteFile(name+".txt", []byte(script), 0o600); err != nil {
			t.Fatal(err)
		}
		if r := tryLine(t, "measure "+example[1]+" --repeat=1"); r.err != nil {
			t.Fatalf("%s: %v\n%s", name, r.err, r.out)
		}
		rows := csvRows(t, "measure-"+name+"-runs.csv")
		value := func(row int, column string) float64 {
			v, err := strconv.ParseFloat(rows[row][column], 64)
			if err != nil {
				t.Fatal(name, column, err)
			}
			return v
		}
		mistakes, took, last := example[2], example[3], len(rows)-1
		if value(0, mistakes) == 0 || value(last, mistakes) > 0 || value(0, took) >= value(last, took) {
			t.Errorf("%s: no trade-off between %s and %s in\n%v\n%v", name, mistakes, took, rows[0], rows[last])
		}
	}
}
