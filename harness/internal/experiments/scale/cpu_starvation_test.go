package scale

import (
	"errors"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

func TestStarvedRunIsUnknown(t *testing.T) {
	for _, c := range []struct {
		verdict harness.Verdict
		busy    float64
		want    string
	}{
		{harness.Fail, 0.6, "fail: late"},
		{harness.Fail, 0.95, "unknown: late"},
		{harness.Unknown, 0, "unknown: it broke off"},
	} {
		r := &crowdCluster{}
		r.report.Steps = []Step{{Name: joined, busy: 0.9}, {Name: oneKilled, busy: c.busy}}
		if err := r.judge(scenario.Outcome{Verdict: c.verdict, Reasons: []string{"late"}}); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		r.report.print(terminal.On(&out))
		unknown := errors.As(r.report.err(), new(unclearResultError))
		if !strings.Contains(out.String(), c.want) || unknown != strings.HasPrefix(c.want, "unknown") {
			t.Errorf("%+v: %v\n%s", c, r.report.err(), &out)
		}
	}
}
