package agreement

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
)

func TestOldestFailureEndsWithForgotten(t *testing.T) {
	all, now := Failures{}, time.Time{}
	name := func(i int) gossip.Address { return gossip.Address(fmt.Sprintf("n%04d:1", i)) }
	var last []Event
	for i := MaxFailures; i >= 0; i-- {
		now = now.Add(time.Second)
		last = all.Record(now, Event{Kind: Failed, Node: name(i)})
	}
	if len(last) != 2 || last[1].Kind != Forgotten || last[1].Node != name(MaxFailures) || len(all) != MaxFailures {
		t.Errorf("the last verdicts are %q, and %d names are kept", last, len(all))
	}
}

// The agreement has forgotten the member, and takes it for a new one.
func TestFailedMemberThatJoinsHasReturned(t *testing.T) {
	for generation, mistake := range map[int32]bool{1_000_007: true, 1_000_008: false} {
		all := Failures{"b:1": {Generation: 1_000_007}}
		got := all.Record(time.Time{}, Event{Kind: Joined, Node: "b:1", Generation: generation})[0]
		if got.Kind != Returned || got.False != mistake || len(all) > 0 {
			t.Errorf("generation %d: the verdict is %q, and %d names are kept", generation, got, len(all))
		}
	}
}

// A Python node keeps its generation when it restarts, so an equal one does not show that the verdict was wrong.
func TestPythonNodeMayHaveRestarted(t *testing.T) {
	if got := (Failures{}).Record(time.Time{}, Event{Kind: Returned, Node: "b:1", Generation: 57_600, False: true}); got[0].False {
		t.Errorf("the verdict is %q", got)
	}
}
