//go:build !light

package program

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// neutralEdits change a line of a script without changing what it means on the backend sim.
var neutralEdits = []string{
	"\n \t\n%s",
	"# [monitor] menu 1, await $BEGIN, expect gossip\n%s",
	"%s # [monitor] cluster 9 rr fail=$FAIL",
	"%s#why",
	"env PAUSE=1s\n%s\n[docker] sleep $PAUSE",
	"[exec:sh] env TEXT='[monitor] $BEGIN'\n%s\n[docker] sleep $TEXT",
	"[sim] %s",
	"[!docker] [partition] %s",
	"[docker] cluster 5 random\n%s",
	"%s\n[docker] menu 1",
	"%s\n[!sim] [monitor] sleep 1s",
}

var judgedBy = regexp.MustCompile(`judged\s+by\s+the\s+\w+`)

// observed returns the results of a command line, its notes, and who has decided.
func observed(t *testing.T, line string) string {
	t.Helper()
	t.Chdir(t.TempDir())
	r := tryLine(t, line)
	return fmt.Sprint(r.err, judgedBy.FindString(r.out), notes.FindAllString(r.out, -1), r.files)
}

// TestNeutralEditsNeverChangeARun applies each edit to all lines of a script, and then random mixtures of the edits.
func TestNeutralEditsNeverChangeARun(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	const scenario, measure = "scenario --backend=sim --seed=1 ", "measure --repeat=1 "
	for cluster, command := range map[string]string{
		"4 swim":           "NODES=6 PROTOCOL=rr BEGIN=joined " + scenario,
		"4 brr:speed=2":    scenario + "--protocol=brr:speed=2",
		"4 rr fail=8s":     "FAIL=9s " + scenario,
		"$NODES $PROTOCOL": scenario + "--nodes=4 --protocol=swim",
		"4 classic":        measure + "--vary=cleanup=2,3",
	} {
		t.Run(cluster, func(t *testing.T) {
			run := func(edit func() string) (text, result string) {
				for _, line := range []string{"cluster " + cluster, "await joined", "kill $LAST", "await dead $LAST"} {
					text += fmt.Sprintf(edit(), line) + "\n"
				}
				return text, observed(t, command+" "+scriptFile(t, text))
			}
			_, want := run(func() string { return "%s" })
			if !strings.HasPrefix(want, "<nil>") {
				t.Fatalf("the plain script does not pass: %s", want)
			}
			for seed := range len(neutralEdits) + needs.BySize(3, 100) {
				random := rand.New(rand.NewPCG(uint64(seed), 0))
				text, got := run(func() string {
					if seed < len(neutralEdits) {
						return neutralEdits[seed]
					}
					return neutralEdits[random.IntN(len(neutralEdits))]
				})
				if got != want {
					t.Errorf("seed %d:\n%sgives %s\nwant  %s", seed, text, got, want)
				}
			}
		})
	}
}

func scriptFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "mine.txt")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestDemoRunsLikeItsScript(t *testing.T) {
	for _, protocol := range []string{"swim", "classic", "rr"} {
		flags := " --backend=sim --seed=1 --nodes=6 --begin=joined --protocol=" + protocol
		got, want := observed(t, "demo"+flags), observed(t, "scenario demo"+flags)
		if !strings.HasSuffix(judgedBy.FindString(got), "monitor") {
			t.Errorf("%s: the demo has no monitor, and so no web UI: %s", protocol, got)
		}
		if got != want {
			t.Errorf("%s: demo gives\n%s, and scenario demo\n%s", protocol, got, want)
		}
	}
}

func TestClusterLinesWithVariablesAndConditions(t *testing.T) {
	for text, want := range map[string]string{
		"env P=swim\ncluster 4 $P":                      "by the nodes",
		"cluster '4' 'swim'":                            "by the nodes",
		"[docker] cluster 4 swim":                       "by the nodes",
		"[monitor] cluster 4 rr":                        "by the monitor",
		"[sim] cluster 4 rr\n[!sim] cluster 4 swim":     "by the nodes",
		"[local] cluster 4 rr\n[docker] cluster 4 swim": "by the nodes",
	} {
		r := ran(t, "scenario --seed=1 --live-page=off "+scriptFile(t, text+"\nawait joined\nexpect alive others"))
		if !strings.Contains(r.out, want) {
			t.Errorf("%q: want %q in\n%s", text, want, r.out)
		}
	}
}
