package advise

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/support/terminal"
)

func TestTablesFitALog(t *testing.T) {
	t.Setenv("COLUMNS", "")
	var out strings.Builder
	if err := quickSearch(t, &out, "brr", "NODES=4").print(t.Context()); err != nil {
		t.Fatal(err)
	}
	spec, _ := protocol.ByName("scrr")
	printPartial(terminal.On(&out), []prediction{{
		Candidate: Candidate{Parameters: protocol.DefaultParameters(spec), Alone: true},
		found:     []time.Duration{time.Second}, missed: 1,
	}})
	rules := regexp.MustCompile(`(?m)^-+(  -+)+$`).FindAllString(out.String(), -1)
	if len(rules) != 2 {
		t.Errorf("%d tables, want 2:\n%s", len(rules), &out)
	}
	for i, rule := range rules {
		if len(rule) > 120 {
			t.Errorf("table %d has %d columns, want at most 120", i+1, len(rule))
		}
	}
}
