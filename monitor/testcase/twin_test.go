package testcase_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	_ "gossiprpc/internal/property"
	"gossiprpc/monitor/testcase"
)

// plain implements the rule for the end of a test case in a simpler way: it looks at every
// node after every input, and does not use revisions.
type plain struct {
	kind   testcase.Case
	began  time.Time
	ended  map[gossip.Address]bool // victims of earlier cases that have not been heard since
	back   map[gossip.Address]bool // nodes revived in earlier cases and not declared failed since
	enough time.Time
	told   map[string]bool // observers that have reported a life of a revived node alive

	disputed []gossip.Address
	due      time.Time // when the case ends although nodes are disputed; zero: none are
}

func (p *plain) over(now time.Time, s *consensus.State) (victims []consensus.Node, over bool) {
	dead := 0
	p.disputed, p.due = nil, time.Time{}
	for _, n := range s.Nodes() {
		age, beaten := now.Sub(n.HeartbeatAt), !n.HeartbeatAt.IsZero()
		if n.Failed || n.Silent {
			dead++
		}
		fresh := beaten && age < s.Fail()
		if !n.Failed && n.Silent && !n.Unheard {
			p.disputed = append(p.disputed, n.Address)
		}
		switch p.kind {
		case testcase.Revival:
			turned := n.ClearedAt
			if !n.Failed && !turned.IsZero() && !turned.Before(p.began.Add(-setup().Bound(s.Len(), 1))) && n.Incarnation > n.FailedIncarnation &&
				fresh && !n.HeartbeatAt.Before(n.Since) && !p.back[n.Address] {
				victims = append(victims, n)
			}
		default:
			if n.Failed && !n.Unheard && !p.ended[n.Address] {
				victims = append(victims, n)
			}
		}
	}
	need := 1
	if p.kind == testcase.Simultaneous {
		need = 2
	}
	waits, bound := false, setup().Bound(s.Len(), dead)
	for _, n := range s.Nodes() {
		if p.kind == testcase.Revival {
			waits = waits || !n.Silent && !n.FailedAt.IsZero() && n.Since.After(n.HeartbeatAt)
		} else {
			waits = waits || now.Sub(n.HeartbeatAt) < s.Fail() && !n.HeartbeatAt.After(p.began)
		}
	}
	if p.kind == testcase.Revival {
		random, _ := catalog.ByName("random")
		bound = catalog.DefaultParameters(random).ReturnBound(s.Len(), dead)
		for _, n := range victims {
			p.disputed = append(p.disputed, p.unaware(s, n)...)
		}
	}
	if len(victims) < need {
		p.enough = time.Time{}
		return nil, false
	}
	if p.enough.IsZero() {
		p.enough = now
	}
	if waits || len(p.disputed) > 0 {
		p.due = p.enough.Add(bound)
	}
	return victims, !now.Before(p.due)
}

// unaware returns all other nodes that the monitor hears, unless one of them has reported n alive. The drawn nodes
// send no state maps, so they keep their generations.
func (p *plain) unaware(s *consensus.State, n consensus.Node) (all []gossip.Address) {
	reason, _ := s.Reason(n.Address)
	known := false
	for _, o := range s.Nodes() {
		if key := fmt.Sprint(o.Address, n.Address, n.Incarnation); !o.Silent && o.Address != n.Address {
			p.told[key] = p.told[key] || slices.Contains(reason.Missing, o.Address)
			known, all = known || p.told[key], append(all, o.Address)
		}
	}
	if known {
		return nil
	}
	return all
}

// spare reports whether n was declared failed before the case, and enough other victims have died after that.
func (p *plain) spare(n consensus.Node, victims []consensus.Node) bool {
	later := 0
	for _, o := range victims {
		if o.SilentSince.Sub(n.FailedAt) > setup().Fail/2 {
			later++
		}
	}
	return p.kind != testcase.Revival && !n.FailedAt.After(p.began) && later >= int(p.kind)
}

// compare compares a result with the victims and disputed nodes of the plain rule.
func (p *plain) compare(t *rapid.T, now time.Time, victims []consensus.Node, got testcase.Result) {
	var addresses []gossip.Address
	var last, first *float64
	after := func(at time.Time) *float64 {
		seconds := at.Sub(p.began).Seconds()
		return &seconds
	}
	for _, n := range victims {
		if p.spare(n, victims) {
			continue
		}
		addresses = append(addresses, n.Address)
		at := after(n.ClearedAt)
		if p.kind != testcase.Revival {
			at = after(n.FailedAt)
			if suspected := after(n.FirstSuspicion); first == nil || *suspected < *first {
				first = suspected
			}
		}
		if last == nil || *at > *last {
			last = at
		}
	}
	var disputed []gossip.Address
	for _, d := range got.Disputed {
		disputed = append(disputed, d.Node)
	}
	want := fmt.Sprint(addresses, p.disputed, *last, first == nil, now.Sub(p.began).Seconds())
	is := fmt.Sprint(got.Victims, disputed, *got.Verdict, got.FirstSuspicion == nil, got.Seconds)
	if is != want || first != nil && *first != *got.FirstSuspicion {
		t.Fatalf("%s after its start: %+v, want victims, disputes, verdict, end %s", now.Sub(p.began), got, want)
	}
}

// hear forgets nodes that may count again: victims that were heard again, and revived nodes
// that are declared failed again.
func (p *plain) hear(events []consensus.Event) {
	for _, e := range events {
		switch e.Kind {
		case consensus.Beating:
			delete(p.ended, e.Node)
		case consensus.Failed:
			delete(p.back, e.Node)
		}
	}
}

func TestCasesEndWhenPlainDefinitionSays(t *testing.T) {
	all := []gossip.Address{"a:1", "b:1", "c:1", "d:1"}
	start := time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)
	rapid.Check(t, func(t *rapid.T) {
		s, memory := consensus.New(10*time.Second), &testcase.Memory{}
		twin := &plain{ended: map[gossip.Address]bool{}, back: map[gossip.Address]bool{}}
		var run *testcase.Run
		now := start
		check := func() {
			if run == nil {
				return
			}
			want, wantOver := twin.over(now, s)
			got, over := run.Check(now, s)
			if over != wantOver {
				t.Fatalf("at %s: over %t, want %t; %s", now.Sub(start), over, wantOver, run.Waiting(s, 0))
			}
			if !over {
				run.Waiting(s, 0)
				if due, ok := run.Next(); ok != !twin.due.IsZero() || ok && !due.Equal(twin.due) {
					t.Fatalf("at %s: to be checked again at %v, %v; want %v", now.Sub(start), due, ok, twin.due)
				}
				return
			}
			twin.compare(t, now, want, got)
			if got.Unanimous != nil && *got.Unanimous < *got.Verdict {
				t.Fatalf("at %s: unanimous at %g s, before the verdict at %g s", now.Sub(start), *got.Unanimous, *got.Verdict)
			}
			for _, n := range want {
				if twin.kind == testcase.Revival {
					twin.back[n.Address] = true
				} else {
					twin.ended[n.Address] = true
				}
			}
			run = nil
		}
		for range rapid.IntRange(1, 150).Draw(t, "events") {
			now = now.Add(rapid.SampledFrom([]time.Duration{0, time.Second, 3 * time.Second}).Draw(t, "wait"))
			for { // like the service, wake at every deadline
				next, ok := s.NextDeadline()
				if run != nil && !twin.due.IsZero() && (!ok || twin.due.Before(next)) {
					next, ok = twin.due, true
				}
				if !ok || next.After(now) {
					break
				}
				then := now
				now = next
				twin.hear(s.Step(now, consensus.Tick{}))
				check()
				now = then
			}
			if run == nil && rapid.Bool().Draw(t, "begin") {
				twin.hear(s.Step(now, consensus.Tick{}))
				twin.kind, twin.began = testcase.Case(rapid.IntRange(1, 3).Draw(t, "case")), now
				twin.enough, twin.due, twin.told = time.Time{}, time.Time{}, map[string]bool{}
				run = testcase.Begin(now, twin.kind, s, memory, setup())
			}
			twin.hear(s.Step(now, draw(t, all)))
			check()
		}
	})
}

func draw(t *rapid.T, all []gossip.Address) consensus.Input {
	a := rapid.SampledFrom(all).Draw(t, "node")
	switch rapid.IntRange(0, 11).Draw(t, "kind") {
	case 0:
		return machine.Register{Node: a}
	case 1:
		return consensus.Tick{}
	case 2, 3, 4, 5:
		return machine.Heartbeat{Node: a}
	}
	var v gossip.FaultVector
	for _, j := range all[1:] { // no observer has an opinion about the first node
		v = append(v, gossip.Suspicion{Address: j, Suspected: rapid.IntRange(0, 3).Draw(t, "cell") > 0})
	}
	return machine.Suspects{Node: a, Vector: v}
}
