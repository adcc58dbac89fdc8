package scenario_test

import (
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
)

// node3HearsNobody restarts node8 while no peer can reach node3.
const node3HearsNobody = `cluster 8 brr
await joined
kill node8
await dead node8
cut node1,node2,node4..node8 node3
restart node8
menu 3
`

func runRevival(t *testing.T, rest string, explain bool) (scenario.Outcome, string) {
	t.Helper()
	var printed strings.Builder
	o := simtest.Options(t, 1)
	o.Unrecorded, o.Progress, o.Explain = true, scenario.NewPrinter(&printed), explain
	out := simtest.Run(t, o, "revival", node3HearsNobody+rest)
	return out, printed.String()
}

func TestTerminalCountsWhoKnowsOfAReturn(t *testing.T) {
	for explain, count := range map[bool]string{
		true:  "6 of 7 nodes know that node8 is back, node3 does not yet",
		false: "of 7 nodes know that node8 is back", // without a terminal, the line is not updated
	} {
		_, printed := runRevival(t, "await results\n", explain)
		for _, want := range []string{count, "node3 never reported the return of node8"} {
			if strings.Count(strings.Join(strings.Fields(printed), " "), want) != 1 {
				t.Errorf("explain %t: want %q once:\n%s", explain, want, printed)
			}
		}
	}
}

func TestLateRevivalNamesTheNodeThatHoldsItUp(t *testing.T) {
	named := regexp.MustCompile(`node3 (does not yet|never reported)`)
	for _, rest := range []string{
		"await results within 20s\n",
		"await results\nexpect within bound\n",
		"await results\nexpect disputed 0\n",
	} {
		if out, _ := runRevival(t, rest, false); out.Verdict != harness.Fail || !named.MatchString(out.Reasons[0]) {
			t.Errorf("%q: %s %q, want a failure that names node3", rest, out.Verdict, out.Reasons)
		}
	}
}
