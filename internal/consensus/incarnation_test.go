package consensus_test

import (
	"fmt"
	"testing"

	"gossiprpc/internal/consensus"
	"gossiprpc/internal/consensus/testinput"
)

func TestRestartsOfPythonNodes(t *testing.T) {
	const replaced = "0s register n1\n1s states n1 gen=90000 hb=50\n2s register n1\n3s states n1 gen=3600 hb=1\n"
	for name, c := range map[string]struct {
		script      string
		incarnation uint32
		former      int32
	}{
		"it replaces a Go node":            {replaced, 2, 90000},
		"it repeats that node's entry":     {replaced + "4s states n1 gen=90000 hb=50\n5s states n1 gen=3600 hb=3", 2, 90000},
		"a Go node replaces it in turn":    {replaced + "4s register n1\n5s states n1 gen=90009 hb=1", 3, 3600},
		"that node's registration is lost": {replaced + "5s states n1 gen=90009 hb=1", 3, 3600},
		"it died before the monitor started": {
			"0s..60s beat n2 n3\n0s..60s report n2 n1=1\n0s..60s states n2 n1=3600/9\n61s register n1", 2, 3600,
		},
	} {
		s := stateAfter(t, c.script)
		if n, _ := s.Node(testinput.Address("n1")); n.Incarnation != c.incarnation || n.FormerGeneration != c.former {
			t.Errorf("%s: incarnation %d after generation %d, want %d after %d", name, n.Incarnation, n.FormerGeneration,
				c.incarnation, c.former)
		}
	}
}

// An ACK can put a former Go node's entry into any map of its Python successor. That must not show as a restart, nor
// make the monitor count the node's messages again.
func TestAPredecessorsEntryChangesNoCount(t *testing.T) {
	const (
		goNode   = "0s register n1\n1s states n1 gen=90000 hb=50 msgs=70\n1s traffic n1 4096\n"
		replaced = goNode + "2s register n1\n3s states n1 gen=3600 hb=1\n4s states n1 gen=3600 hb=9 msgs=40\n"
	)
	for name, before := range map[string]string{
		"it has just replaced the Go node": goNode + "5s register n1\n",
		"it has run for a while":           goNode + "2s register n1\n3s states n1 gen=3600 hb=1\n",
		"it has restarted":                 replaced + "5s register n1\n",
		"it was forgotten":                 replaced + "5s forget n1\n",
		"the monitor has restarted":        "",
	} {
		// play returns the state after four maps. Those in the bit set stale have the Go node's entry.
		play := func(stale int) *consensus.State {
			script := before
			for i := range 4 {
				own := fmt.Sprintf("gen=3600 hb=%d", 2+i)
				if stale&(1<<i) != 0 {
					own = "gen=90000 hb=50"
				}
				script += fmt.Sprintf("%ds states n1 %s msgs=%d\n", 6+i, own, 10+i)
			}
			return stateAfter(t, script+"10s states n1 gen=3600 hb=6 msgs=15")
		}
		want := play(0)
		for stale := 1; stale < 1<<4; stale++ {
			got := play(stale)
			if g, w := got.At(0), want.At(0); g.Incarnation != w.Incarnation || g.TrafficReported || got.Totals() != want.Totals() {
				t.Errorf("%s, stale maps %04b: incarnation %d, %+v, traffic reported: %t; want %d, %+v", name, stale,
					g.Incarnation, got.Totals(), g.TrafficReported, w.Incarnation, want.Totals())
			}
		}
	}
}

// stateAfter returns the monitor's state after a script.
func stateAfter(t *testing.T, script string) *consensus.State {
	t.Helper()
	steps, err := new(testinput.Reader).Parse(script)
	if err != nil {
		t.Fatal(err)
	}
	s := newClusterState()
	for _, step := range steps {
		s.Step(clusterStart.Add(step.At), step.Input)
	}
	return s
}

// A Python node that is stuck in a call is running and no observer, also at the address of a former Go node.
func TestBlockedSuccessorOfAGoNode(t *testing.T) {
	s := stateAfter(t, "0s register n1\n1s states n1 gen=90000 hb=50\n1s traffic n1 4096\n"+
		"2s register n1\n3s states n1 gen=3600 hb=1\n3s beat n1\n4s..30s report n1 n1=0")
	if n, _ := s.Node(testinput.Address("n1")); n.Silent || n.Eligible {
		t.Errorf("silent %v, eligible %v, want neither", n.Silent, n.Eligible)
	}
}
