package protocol

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

func TestOldestFailureEndsWithForgotten(t *testing.T) {
	var all []gossip.DigestEntry
	for i := range maxFailed + 2 {
		all = append(all, gossip.DigestEntry{Address: gossip.Address(fmt.Sprintf("n%04d:1", i))})
	}
	n := newCore(Config{Self: all[0].Address, Known: NewAcquaintance(all)}, time.Time{}, time.Time{})
	for _, e := range slices.Backward(all[1:]) {
		n.clock += time.Second
		n.announce(agreement.Event{Kind: agreement.Failed, Node: e.Address})
	}
	last := n.effects[len(n.effects)-1].(Decided)
	if last.Kind != agreement.Forgotten || last.Node != all[len(all)-1].Address || len(n.failed) != maxFailed {
		t.Errorf("the last verdict is %q, and %d names are kept", last, len(n.failed))
	}
}

// The agreement has forgotten the member, and takes it for a new one.
func TestFailedMemberThatJoinsHasReturned(t *testing.T) {
	for generation, mistake := range map[int32]bool{1_000_007: true, 1_000_008: false} {
		n := newCore(Config{Self: "a:1"}, time.Time{}, time.Time{})
		n.announce(agreement.Event{Kind: agreement.Failed, Node: "b:1", Generation: 1_000_007})
		n.announce(agreement.Event{Kind: agreement.Joined, Node: "b:1", Generation: generation})
		if got := n.effects[1].(Decided); got.Kind != agreement.Returned || got.False != mistake || len(n.failed) > 0 {
			t.Errorf("generation %d: the verdict is %q, and %d names are kept", generation, got, len(n.failed))
		}
	}
}

// A Python node keeps its generation when it restarts, so an equal one does not show that the verdict was wrong.
func TestPythonNodeMayHaveRestarted(t *testing.T) {
	n := &core{failed: map[gossip.Address]failure{}}
	n.announce(agreement.Event{Kind: agreement.Returned, Node: "b:1", Generation: 57_600, False: true})
	if got := n.effects[0].(Decided); got.False {
		t.Errorf("the verdict is %q", got)
	}
}
