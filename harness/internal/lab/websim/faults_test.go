package websim_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/harness/internal/lab/websim"
	"gossiprpc/internal/viewer"
)

func TestClicksAndScriptsReportTheSameFaults(t *testing.T) {
	want := &viewer.Faults{Down: map[string]string{"node3": "killed"}, Groups: [][]string{{"node2"}}}
	for _, acts := range [][]string{
		{
			`{"do":"new"}`, `{"do":"kill","nodes":["node3"]}`, `{"do":"resume","nodes":["node3"]}`,
			`{"do":"partition","nodes":["node2"]}`,
		},
		{`{"do":"script","text":"cluster 6 library\nawait settled\nkill node3\ncut node1 node4\npartition node2\n` +
			`mend node1 node4\nawait dead node2 node3"}`},
	} {
		state := viewer.NewState()
		s := websim.New(state.Put)
		for _, act := range acts {
			if err := s.Act([]byte(act)); err != nil {
				t.Fatal(err)
			}
			s.Advance(time.Minute)
		}
		if diff := cmp.Diff(want, state.Faults); diff != "" || len(state.Failed) != 2 {
			t.Errorf("%s: verdicts %v, want two; faults:\n%s", acts, state.Failed, diff)
		}
	}
}
