package scenario

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/scriptgen"
)

func TestARolloutReplacesOneNodeAtATime(t *testing.T) {
	t.Parallel()
	for i := range scriptgen.Detectors {
		c := scriptgen.Cluster(i, 5)
		if !c.Leaves {
			continue
		}
		out := inSim(t, uint64(i+1), c.Line()+"; await settled; rollout others; expect alive node1..node5")
		var back []string
		for _, row := range out.Awaited {
			back = append(back, row.Nodes...)
		}
		if h := out.History; out.Verdict != harness.Pass || len(h.Deaths)+len(h.Mistakes) > 0 ||
			fmt.Sprint(back) != "[node1 node2 node3 node4 node5]" {
			t.Errorf("%s: %s %q, back: %v, deaths %v, mistakes %v", c.Line(), out.Verdict, out.Reasons, back, h.Deaths,
				h.Mistakes)
		}
	}
}

func TestARolloutKeepsItsPace(t *testing.T) {
	const start = "cluster 5 library; await joined; "
	one := inSim(t, 1, start+"rollout node1 every 1m"+cutShort).Took
	three := inSim(t, 1, start+"rollout node1..node3 every 1m"+cutShort).Took
	if extra := three - one; one > 30*time.Second || extra < 119*time.Second || extra > 122*time.Second {
		t.Errorf("one node takes %v, and three take %v, want two minutes more", one, three)
	}
}

func TestARolloutMeetsOtherFaults(t *testing.T) {
	const start = "cluster 5 library; await settled; "
	wantResults(t, 1, map[string]string{
		start + "pause node2; rollout node2 node3; expect alive node1..node5":          passes,
		start + "kill node2; rollout node2; expect alive node1..node5":                 passes,
		start + "repeat 2 rollout node1":                                               passes,
		start + "partition node2; await dead node2; rollout node2 node3; await joined": "node2 to be declared alive",
	})
}
