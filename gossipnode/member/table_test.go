package member

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/wire"
)

// answer ends the exchange that is due with the owner's answer, and reports whether one was due.
func answer(table *memberTable, v wire.MetaValue) bool {
	due, _ := table.dueExchanges()
	for _, x := range due {
		table.ended(x, table.answered(x, x.peer, valueOfB(v)), protocol.LANTiming())
	}
	return len(due) > 0
}

func valueOfB(v wire.MetaValue) wire.MetaValues {
	return wire.MetaValues{"b:1": v}
}

// Metadata that arrives late does not undo later news of its member.
func TestLateAnswer(t *testing.T) {
	table := newMemberTable(Member{Name: "a:1", State: Joined})
	table.note(Member{Name: "b:1", State: Joined}, 1)
	due, _ := table.dueExchanges()
	table.note(Member{Name: "b:1", State: Failed}, 1)
	table.answered(due[0], "b:1", valueOfB(wire.MetaValue{Meta: "late"}))
	e, step, unread := table.next()
	if !unread || e != (Event{Name: "b:1", State: Failed, Meta: "late"}) {
		t.Errorf("%+v, want only that b has failed", e)
	}
	table.took(e.Name, step)
	if e, _, unread := table.next(); unread {
		t.Errorf("%+v, want no more", e)
	}
}

// Metadata counts, and is passed on, only for the generation that it came from.
func TestMetadataOfAnotherGeneration(t *testing.T) {
	table := newMemberTable(Member{Name: "a:1", State: Joined})
	table.note(Member{Name: "b:1", State: Joined}, 1)
	first, _ := table.dueExchanges()
	old := valueOfB(wire.MetaValue{Meta: "old"})
	table.ended(first[0], table.answered(first[0], "c:1", old), protocol.LANTiming())
	table.note(Member{Name: "b:1", State: Returned}, 1)
	if _, open := table.dueExchanges(); open {
		t.Error("the same process is asked again")
	}
	table.note(Member{Name: "b:1", State: Returned}, 2)
	table.answered(first[0], "c:1", old)
	if due, _ := table.dueExchanges(); len(due) == 0 {
		t.Error("the new process is not asked")
	}
	if v, known := table.value("b:1", 2); known {
		t.Errorf("%+v is passed on for the new process", v)
	}
}

// A second process of the same generation replaces the value of the first, although its version is lower.
func TestRestartWithinTheSecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := newMemberTable(Member{Name: "a:1", State: Joined})
		table.note(Member{Name: "b:1", State: Joined}, 1)
		answer(table, wire.MetaValue{Version: 7, Meta: "of the first"})
		if _, known := table.value("b:1", 1); known || answer(table, wire.MetaValue{}) {
			t.Error("within the second the value is passed on, or asked for again")
		}
		<-time.After(time.Second)
		answer(table, wire.MetaValue{Meta: "of the second"})
		if b := table.all()[1]; b.State != Returned || b.Meta != "of the second" || answer(table, wire.MetaValue{}) {
			t.Errorf("%+v, want that b has returned with its new value, and is not asked again", b)
		}
	})
}

// A question and a change go to the same peer side by side, whichever began first.
func TestExchangesDoNotWaitForEachOther(t *testing.T) {
	table := newMemberTable(Member{Name: "a:1", State: Joined})
	table.note(Member{Name: "b:1", State: Joined}, 1)
	question, _ := table.dueExchanges()
	table.setOwn("last")
	if due, _ := table.dueExchanges(); len(due) != 1 || due[0].wanted != nil || due[0].own.Meta != "last" {
		t.Errorf("beside a question: %+v, want the change", due)
	}
	table.ended(question[0], true, protocol.LANTiming())
	if due, _ := table.dueExchanges(); len(due) != 1 || due[0].wanted == nil {
		t.Errorf("beside a change: %+v, want the question", due)
	}
}

// An answer that a change has overtaken does not undo the change.
func TestOvertakenAnswer(t *testing.T) {
	table := newMemberTable(Member{Name: "a:1", State: Joined})
	table.note(Member{Name: "b:1", State: Joined}, 1)
	due, _ := table.dueExchanges()
	for _, version := range []int64{2, 1} {
		change := wire.MetaChange{Owner: "b:1", Generation: 1, Version: version, Meta: fmt.Sprint("version ", version)}
		if err := table.update(change); err != nil {
			t.Fatal(err)
		}
	}
	table.answered(due[0], "b:1", valueOfB(wire.MetaValue{Meta: "first"}))
	if b := table.all()[1]; b.Meta != "version 2" {
		t.Errorf("%+v, want version 2", b)
	}
}

// Members that ended a day ago are dropped, unless the program is being told of them or they are returning. The
// program need not have read of them, as some programs read no events.
func TestPrune(t *testing.T) {
	table := newMemberTable(Member{Name: "a:1", State: Joined})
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
