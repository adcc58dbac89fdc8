package rules

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
)

func TestMemberList(t *testing.T) {
	listing := func(nodes ...gossip.Address) *Checker {
		c := New("rr", nil)
		p := c.Provider()
		for _, a := range (list{"b", "a", "c", "A"}) {
			p.Register(a)
		}
		p.List(0, nodes)
		return c
	}
	want(t, memberList, "", listing("b", "A", "c"))
	want(t, memberList, "left c out", listing("b", "A"))
	want(t, memberList, "listed d more often", listing("b", "A", "c", "d"))
	want(t, memberList, "listed b more often", listing("b", "b", "A", "c"))
	want(t, memberList, "listed c in place 2, but A had", listing("b", "c", "A"))
}

// says returns a report about the node c.
func says(s float64, by gossip.Address, suspected bool) MonitorStep {
	return MonitorStep{At: at(s), From: by, Vector: gossip.FaultVector{{Address: "c", Suspected: suspected}}}
}

func beats(s float64, a gossip.Address) MonitorStep {
	return MonitorStep{At: at(s), From: a, Beats: true}
}

func registers(s float64, a gossip.Address) MonitorStep {
	return MonitorStep{At: at(s), From: a, Registers: true}
}

// changes adds a conclusion about the node c.
func (s MonitorStep) changes(kind ChangeKind) MonitorStep {
	s.Changes = append(s.Changes, VerdictChange{s.At, kind, "c"})
	return s
}

func (s MonitorStep) counts(falseFailures int) MonitorStep {
	s.FalseFailures = falseFailures
	return s
}

// watching checks a monitor that last hears c at the time 0, and some other nodes at each full second.
func watching(others list, steps ...MonitorStep) *Monitor {
	m := New("rr", nil).Monitor(10 * time.Second)
	m.Step(beats(0, "c"))
	second, count := 0.0, 0
	for _, s := range steps {
		for ; at(second) <= s.At; second++ {
			for _, a := range others {
				m.Step(beats(second, a).counts(count))
			}
		}
		m.Step(s)
		count = s.FalseFailures
	}
	return m
}

var (
	ab      = list{"a", "b"}
	verdict = says(12.5, "b", true).changes(Declared)
)

// afterVerdict checks the steps that follow a correct verdict about c at 12.5 s.
func afterVerdict(steps ...MonitorStep) *Monitor {
	return watching(ab, slices.Concat([]MonitorStep{says(9, "b", false), says(11, "a", true), verdict}, steps)...)
}

func TestPromptVerdict(t *testing.T) {
	undecided := func(steps ...MonitorStep) *Checker { return watching(ab, steps...).run }
	want(t, promptVerdict, "", afterVerdict().run)
	want(t, promptVerdict, "silent for 11 s", undecided(says(8, "a", true), says(9, "b", true), MonitorStep{At: at(11)}))
	want(t, promptVerdict, "", undecided(says(8, "a", true), says(9, "b", false), says(18, "a", true)))
	want(t, promptVerdict, "silent for 20 s", undecided(says(9, "b", false), says(18, "a", true), says(20, "a", true)))
	want(t, promptVerdict, "", undecided(says(4, "a", true), says(4, "b", true), MonitorStep{At: at(11)})) // old reports
	want(t, promptVerdict, "", undecided(registers(5, "d"), says(8, "a", true), says(11, "b", true)))
	stalled := watching(nil, beats(0, "a"), beats(8, "a"), says(11, "a", true))
	want(t, promptVerdict, "", stalled.run)
	deaf := watching(list{"a"}, beats(0, "d"), says(11, "a", true), says(14, "a", true))
	want(t, promptVerdict, "", deaf.run)
}

func TestWithdrawal(t *testing.T) {
	want(t, withdrawal, "", afterVerdict(beats(13, "c").changes(Withdrawn)).run)
	want(t, withdrawal, "", afterVerdict(says(13, "a", false).changes(Withdrawn)).run)
	want(t, withdrawal, "after a heartbeat", afterVerdict(beats(13, "c")).run)
	want(t, withdrawal, "had registered again", afterVerdict(registers(13, "c")).run)
	want(t, withdrawal, "after a had reported it as alive", afterVerdict(says(13, "a", false)).run)
	want(t, withdrawal, "without a sign of life", afterVerdict(says(13, "a", true).changes(Withdrawn)).run)
}

// has returns a state map with a heartbeat of the node c.
func has(s float64, by gossip.Address, heartbeat int32) MonitorStep {
	const generation = 1790000000
	return MonitorStep{At: at(s), From: by, States: gossip.StateMap{
		{Address: by, Generation: generation}, {Address: "c", Generation: generation, Heartbeat: heartbeat},
	}}
}

func TestWithdrawalNeedsANewerHeartbeat(t *testing.T) {
	after := func(steps ...MonitorStep) *Checker {
		before := []MonitorStep{has(8, "a", 2), has(8, "b", 5), says(9, "b", false), says(11, "a", true), verdict}
		return watching(ab, slices.Concat(before, steps)...).run
	}
	alive := says(14, "a", false)
	want(t, withdrawal, "", after(has(13, "a", 5), alive))
	want(t, withdrawal, "no node had a newer heartbeat", after(has(13, "a", 5), alive.changes(Withdrawn)))
	want(t, withdrawal, "", after(alive, has(15, "a", 6).changes(Withdrawn)))
	want(t, withdrawal, "after a had reported it as alive", after(has(13, "b", 6), alive))
	want(t, withdrawal, "", after(says(19, "a", false).changes(Withdrawn))) // its state map is stale
	want(t, withdrawal, "no node had a newer heartbeat", after(beats(18, "d"), says(19, "d", false).changes(Withdrawn)))
	want(t, withdrawal, "", after(alive, has(49, "a", 5), says(50, "a", false).changes(Withdrawn)))
}

func TestFalseFailures(t *testing.T) {
	heard, restarted := beats(13, "c").changes(Withdrawn), registers(13, "c").changes(Withdrawn)
	want(t, falseFailures, "", afterVerdict(heard.counts(1)).run)
	want(t, falseFailures, "", afterVerdict(restarted).run)
	want(t, falseFailures, "", afterVerdict(MonitorStep{At: at(12.9)}.changes(Restarted), heard).run)
	want(t, falseFailures, "counted 0, but had withdrawn 1", afterVerdict(heard).run)
	want(t, falseFailures, "counted 1, but had withdrawn 0", afterVerdict(restarted.counts(1)).run)
	for _, c := range []struct {
		took      float64
		count     int
		violation string
	}{{3, 1, ""}, {3, 0, "counts 0"}, {1, 0, ""}, {1, 1, "counts 1"}} {
		m := afterVerdict(heard.counts(1), beats(15, "c").counts(1))
		m.Case(Case{Number: 3, Took: at(c.took), FalseFailures: c.count})
		want(t, falseFailures, c.violation, m.run)
	}
}

func TestEndOfCase(t *testing.T) {
	ending := func(number int, took float64, steps ...MonitorStep) *Checker {
		m := afterVerdict(steps...)
		m.Case(Case{Number: number, Took: at(took), Victims: list{"c"}})
		return m.run
	}
	want(t, endOfCase, "", ending(1, 12))
	want(t, endOfCase, "only 1 of its nodes", ending(2, 12))
	want(t, endOfCase, "only 2 s after its last verdict", ending(1, 14, beats(14.5, "a")))
	want(t, endOfCase, "", ending(1, 0.2, beats(14.5, "a"))) // the first heartbeat of a in the case
}

func TestOnlyAPythonNodeWithoutATimerMayBeIgnored(t *testing.T) {
	for _, c := range []struct {
		generation     int32
		peer           gossip.Address
		declared, kept string
	}{
		{3600, "b", "", ""},
		{3600, "c", "a did not suspect it", "a had reported it as alive"},
		{1790000000, "b", "a did not suspect it", "a had reported it as alive"},
	} {
		states := gossip.StateMap{{Address: "a", Generation: c.generation}, {Address: c.peer}}
		m := watching(ab, MonitorStep{At: at(1), From: "a", States: states}, says(11, "a", false), verdict,
			has(13, "b", 1), has(13, "b", 2), says(13, "a", false))
		want(t, consensus, c.declared, m.run)
		want(t, withdrawal, c.kept, m.run)
	}
}
