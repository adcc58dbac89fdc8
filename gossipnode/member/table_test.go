package member

import (
	"maps"
	"slices"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
)

// Metadata that arrives late does not undo later news of its member.
func TestLateAnswer(t *testing.T) {
	table := newTable(Member{Name: "a:1", State: Joined})
	table.note(Member{Name: "b:1", State: Joined}, 1)
	q, _ := table.nextQuestion(time.Second)
	table.note(Member{Name: "b:1", State: Failed}, 1)
	table.answer(q, time.Now(), "late")
	e, step, unread := table.next()
	if !unread || e != (Event{Member: Member{Name: "b:1", State: Failed}}) {
		t.Errorf("%+v, want only that b has failed", e)
	}
	table.took(e.Name, step)
	if e, _, unread := table.next(); unread {
		t.Errorf("%+v, want no more", e)
	}
}

// Metadata counts, and is passed on, only for the generation that it came from.
func TestMetadataOfAnotherGeneration(t *testing.T) {
	table := newTable(Member{Name: "a:1", State: Joined})
	table.note(Member{Name: "b:1", State: Joined}, 1)
	_, first := table.nextQuestion(0)
	old := map[gossip.Address]string{"b:1": "old"}
	table.relayed(first, old)
	table.note(Member{Name: "b:1", State: Returned}, 1)
	if q, _ := table.nextQuestion(0); q != nil {
		t.Error("the same process is asked again")
	}
	table.note(Member{Name: "b:1", State: Returned}, 2)
	table.relayed(first, old)
	if q, _ := table.nextQuestion(0); q == nil {
		t.Error("the new process is not asked")
	}
	if meta, known := table.knownMeta("b:1", 2); known {
		t.Errorf("%q is passed on for the new process", meta)
	}
}

// Members that ended a day ago are dropped, unless the program is being told of them or they are returning. The
// program need not have read of them, as some programs read no events.
func TestPrune(t *testing.T) {
	table := newTable(Member{Name: "a:1", State: Joined})
	for _, name := range []string{"read:1", "offered:1", "unread:1", "returns:1"} {
		table.note(Member{Name: name, State: Failed, Since: time.Now()}, 1)
	}
	table.note(Member{Name: "returns:1", State: Returned}, 2)
	e, step, _ := table.next()
	table.took(e.Name, step)
	table.prune(time.Now().Add(lasts + time.Second))
	if got, want := slices.Sorted(maps.Keys(table.members)), []string{"a:1", "offered:1", "returns:1"}; !slices.Equal(got, want) {
		t.Errorf("kept %v, want %v", got, want)
	}
	if want := []string{"offered:1", "returns:1"}; !slices.Equal(table.unread, want) {
		t.Errorf("unread %v, want %v", table.unread, want)
	}
}
