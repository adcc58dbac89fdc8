package replay_test

import (
	"fmt"
	"math"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
)

func runScript(t *testing.T, lines ...string) scenario.Outcome {
	t.Helper()
	return simtest.Run(t, simtest.Options(t, 1), "test.txt", strings.Join(lines, "\n"))
}

func TestWhyHasTheMeasuredTimesWithoutAMonitor(t *testing.T) {
	for _, detector := range []string{"brr monitor=off", "library", "swim monitor=off", "classic monitor=off"} {
		run := runScript(t, "cluster 5 "+detector, "await settled", "kill node5", "await dead node5")
		text := why(t, run.Folder, "node5")
		seconds := func(pattern string) (s float64) {
			m := regexp.MustCompile(strings.Replace(pattern, "TIME", `([\d.]+) s`, 1)).FindStringSubmatch(text)
			if m == nil {
				t.Fatalf("%s: want %q in:\n%s", detector, pattern, text)
			}
			if _, err := fmt.Sscan(m[1], &s); err != nil {
				t.Fatal(err)
			}
			return s
		}
		for measure, pattern := range map[string]string{
			"first_suspicion_s": `TIME: `, "last_suspicion_s": `TIME: .*the last`,
			"verdict_s": `declared failed at TIME`,
		} {
			if got := seconds(pattern) - seconds("killed at TIME"); math.Abs(got-run.Measures[measure]) > 0.002 {
				t.Errorf("%s: %s is %.3f, but %.3f in:\n%s", detector, measure, run.Measures[measure], got, text)
			}
		}
		if rows := regexp.MustCompile(`(?m) s: .* [\d.]+ s$`).FindAllString(text, -1); len(rows) != 4 {
			t.Errorf("%s: want the suspicion and the verdict of four nodes:\n%s", detector, text)
		}
	}
}

func TestWhyListsTheVerdictsOfOneSide(t *testing.T) {
	run := runScript(t, "cluster 5 library", "await settled", "partition node1..node3", "sleep 20s")
	text := why(t, run.Folder, "node5")
	if !strings.Contains(text, "never agreed") || strings.Count(text, "declared it failed at") != 3 {
		t.Errorf("want three verdicts and no agreement:\n%s", text)
	}
}
