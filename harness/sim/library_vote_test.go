package sim_test

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/sim"
)

// A proxy makes a dead machine look stalled to one member. That member needs fresh votes when its longer wait ends,
// although the others have long agreed.
func TestLateVoterOfTheLibraryGetsVotes(t *testing.T) {
	library, _ := protocol.ByName("library")
	c := sim.DefaultConfig(library)
	c.Nodes, c.Alone = 48, true
	w, err := sim.New(c)
	if err != nil {
		t.Fatal(err)
	}
	w.Run(9 * time.Second)
	w.Break("node2", "node6", sim.Hanging)
	w.Unplug("node6")
	verdictOf := func(judge string) time.Time {
		v, _ := w.Node(judge).Verdicts()
		i := slices.IndexFunc(v.Members, func(m agreement.Member) bool { return m.Status == agreement.Dead })
		if i < 0 || v.Members[i].Node != w.Address("node6") {
			t.Fatalf("%s has %+v, want that node6 has failed", judge, v.Members)
		}
		return v.Members[i].Since
	}
	w.Run(13 * time.Second)
	want := c.Timing.LibraryStall() - c.Timing.LibraryOutage()
	if later := verdictOf("node2").Sub(verdictOf("node1")); (later - want).Abs() > 1500*time.Millisecond {
		t.Errorf("the verdict of node2 is %v later than that of node1, want about %v", later, want)
	}
}
