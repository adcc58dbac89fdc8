package consensus_test

import (
	"testing"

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
		steps, err := new(testinput.Reader).Parse(c.script)
		if err != nil {
			t.Fatal(err)
		}
		s := newClusterState()
		for _, step := range steps {
			s.Step(clusterStart.Add(step.At), step.Input)
		}
		if n, _ := s.Node(testinput.Address("n1")); n.Incarnation != c.incarnation || n.FormerGeneration != c.former {
			t.Errorf("%s: incarnation %d after generation %d, want %d after %d", name, n.Incarnation, n.FormerGeneration,
				c.incarnation, c.former)
		}
	}
}

// A Python node that is stuck in a call is running and no observer, also at the address of a former Go node.
func TestBlockedSuccessorOfAGoNode(t *testing.T) {
	steps, err := new(testinput.Reader).Parse("0s register n1\n1s states n1 gen=90000 hb=50\n1s traffic n1 4096\n" +
		"2s register n1\n3s states n1 gen=3600 hb=1\n3s beat n1\n4s..30s report n1 n1=0")
	if err != nil {
		t.Fatal(err)
	}
	s := newClusterState()
	for _, step := range steps {
		s.Step(clusterStart.Add(step.At), step.Input)
	}
	if n, _ := s.Node(testinput.Address("n1")); n.Silent || n.Eligible {
		t.Errorf("silent %v, eligible %v, want neither", n.Silent, n.Eligible)
	}
}
