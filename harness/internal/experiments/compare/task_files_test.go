package compare

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/internal/needs"
)

// TestOverlappingComparisonsKeepTheirFiles has comparisons of one name, which write their simulated results first and
// their real ones later.
func TestOverlappingComparisonsKeepTheirFiles(t *testing.T) {
	needs.Unix(t, "a file that keeps its identity when it is moved")
	for order, sets := range map[string]int{"rr rr": 1, "rr rr brr brr": 2, "rr brr rr brr": 4, "rr brr brr rr": 3} {
		folder, screen := t.TempDir(), terminal.On(io.Discard)
		begun, simulated := map[string]comparison{}, map[string]results{}
		for name := range strings.FieldsSeq(order) {
			var all []results
			if r, ok := simulated[name]; ok {
				all = []results{r, {backend: "local", entries: r.entries}}
			} else {
				begun[name], simulated[name] = simulateOne(t, name, folder)
				all = []results{simulated[name]}
			}
			if err := begun[name].report(screen, all...); err != nil {
				t.Fatal(err)
			}
		}
		earlier, err := filepath.Glob(filepath.Join(folder, "earlier", "*"))
		if err != nil || len(earlier)+1 != sets {
			t.Errorf("%s: earlier results %q, %v; want %d", order, earlier, err, sets-1)
		}
		last := order[strings.LastIndex(order, " ")+1:]
		for _, file := range []string{"compare-4-conditions.csv", "compare-4-real-conditions.csv"} {
			if text, err := os.ReadFile(filepath.Join(folder, file)); !strings.Contains(string(text), "\n"+last+",") {
				t.Errorf("%s: %s is not about %s: %v\n%s", order, file, last, err, text)
			}
		}
	}
}

// simulateOne returns a small comparison that draws no plot, and its results.
func simulateOne(t *testing.T, name, folder string) (comparison, results) {
	t.Helper()
	flags := strings.Fields("--nodes=4 --calm=0s --conditions=crash --agree=off --repeat=1 --figures=" + folder)
	v, err := settings.From(flags).Plan("compare")
	chosen, errNames := Choose([]string{name})
	under, errUnder := conditions(v)
	if err := errors.Join(err, errNames, errUnder); err != nil {
		t.Fatal(err)
	}
	c := comparison{Values: v, contestants: chosen, unknown: new(bool), recipe: new(fs.FileInfo)}
	r := results{backend: "sim", entries: c.entries(chosen[0], under)}
	if err := trial.Work(t.Context(), terminal.On(io.Discard), "", jobsOf(r.entries)); err != nil {
		t.Fatal(err)
	}
	return c, r
}
