// Package testcase decides when a test case is over, and formats its result.
//
// A [Run] looks at the monitor's [consensus.State] after each step. The package also makes
// the texts that the original writes, and a text about what a running case still needs. It is
// pure: no clock, no files and no goroutines. The reasons for its rules are in
// docs/DECISIONS.md, "When a test case ends".
//
// A case ends when there are enough victims (or a revived node), and no node is disputed:
// silent but not declared failed, or unaware of the return. Disputed nodes delay the end by at
// most the bound, which begins again after a stall of the monitor. After that the case ends, and its result lists
// them. The monitor must also have heard all other nodes since the entry, because the user may just have ended one
// of them.
//
// A result's messages, bytes and false failures are the growth of the monitor's totals while the case ran.
package testcase

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
)

// Setup describes the cluster that a case runs on. Most of it is repeated in the result.
type Setup struct {
	Protocol                string // the protocol's name; empty: unknown
	Heartbeat, Gossip, Fail time.Duration
	Aligned                 bool
	Seed                    *int64 // seed of the cluster's random sources; nil: unknown
	Labels                  map[string]string
	// Bound returns how long after a death or a revival a verdict may still be wrong. It
	// depends on the number of nodes and on how many of them are dead.
	Bound func(nodes, deaths int) time.Duration
}

// Memory remembers the failures and revivals that earlier cases have counted, because each
// counts only once. A failure lasts from when a node falls silent until it is heard again. So
// a node that was cut off, came back, and then dies counts twice. The zero value is empty and
// ready to use.
type Memory struct {
	victims map[gossip.Address]time.Time // when the victim fell silent
	revived map[gossip.Address]time.Time // when its failure verdict was withdrawn
}

func (m *Memory) add(c Case, n consensus.Node) {
	of, episode := &m.victims, n.SilentSince
	if c == Revival {
		of, episode = &m.revived, n.ClearedAt
	}
	if *of == nil {
		*of = map[gossip.Address]time.Time{}
	}
	(*of)[n.Address] = episode
}

// Run is one test case, from its menu entry to its end. It is not safe for concurrent use.
type Run struct {
	kind   Case
	setup  Setup
	memory *Memory
	began  time.Time
	before consensus.Totals

	spec   protocol.Spec // zero while the protocol is unknown, which has the bounds of random
	relays bool          // the protocol is known to relay generations
	learnt map[observerKnowledge]revivalEvidence

	checked  time.Time
	seen     uint64 // revision of the State at the last check
	enough   bool   // there are enough victims, or a revived node
	since    time.Time
	deadline time.Time // when the case ends even if nodes are disputed
}

// Begin starts a test case. All cases of a monitor share memory. A case that is dropped
// before its end does not change memory.
func Begin(now time.Time, c Case, s *consensus.State, memory *Memory, setup Setup) *Run {
	r := &Run{
		kind: c, setup: setup, memory: memory, began: now, before: s.Totals(), seen: s.Revision(),
		learnt: map[observerKnowledge]revivalEvidence{},
	}
	r.Identify(setup.Protocol, setup.Bound)
	return r
}

// Case returns which test case this is.
func (r *Run) Case() Case { return r.kind }

// Began returns when the case began.
func (r *Run) Began() time.Time { return r.began }

// Identify sets the cluster's protocol and its detection bound, if they become known only
// after the case began.
func (r *Run) Identify(name string, bound func(nodes, deaths int) time.Duration) {
	r.setup.Protocol, r.setup.Bound = name, bound
	spec, known := catalog.ByName(name)
	r.spec, r.relays = spec, known && !spec.Decides()
	r.seen-- // the bound is another one: look again
}

// Next returns when Check must be called even if nothing is heard. It returns false if there
// is no such time. The deadlines of [consensus.State.NextDeadline] apply as well.
func (r *Run) Next() (time.Time, bool) { return r.deadline, r.enough }

// Heartbeats and state maps can end a case without a new revision. Among more than atOnce nodes they come so often
// that Check pauses between two looks at them.
const (
	atOnce = 256
	pause  = 20 * time.Millisecond
)

// Check reports whether the case is over, and returns its result if so. Call it after every
// Step of s, and at Next. Do not use the Run after its end.
func (r *Run) Check(now time.Time, s *consensus.State) (Result, bool) {
	pauses := s.Len() > atOnce && now.Sub(r.checked) < pause && now.Before(r.deadline)
	if s.Revision() == r.seen && (!r.enough || pauses) {
		return Result{}, false
	}
	r.seen, r.checked = s.Revision(), now
	f := r.assess(s)
	enough := len(f.counted) >= r.kind.needs()
	if !r.enough {
		r.since = now
	}
	// After a stall of the monitor all nodes may look silent, so the wait begins again.
	if caughtUp := s.CaughtUpAt(); caughtUp.After(r.since) {
		r.since = caughtUp
	}
	r.enough = enough
	r.deadline = r.since.Add(f.bound)
	if !enough || f.open() && now.Before(r.deadline) {
		return Result{}, false
	}
	for _, n := range f.counted {
		r.memory.add(r.kind, n)
	}
	if r.kind != Revival {
		f.counted = r.latest(f.counted)
	}
	return r.result(now, s, f), true
}

// latest returns the victims that the case is about. It leaves out spare ones whose verdict came before the entry,
// and before the later ones died.
func (r *Run) latest(victims []consensus.Node) []consensus.Node {
	newestFirst := func(a, b consensus.Node) int { return b.SilentSince.Compare(a.SilentSince) }
	needed := slices.SortedFunc(slices.Values(victims), newestFirst)[r.kind.needs()-1]
	dead := needed.SilentSince.Add(-r.setup.Fail / 2) // well after its last heartbeat
	return slices.DeleteFunc(victims, func(n consensus.Node) bool {
		return !n.FailedAt.After(r.began) && n.FailedAt.Before(dead)
	})
}

// clusterState is the state of the cluster, as far as a case needs it.
type clusterState struct {
	counted  []consensus.Node // victims, or revived nodes in case 3
	disputed []consensus.Node // silent nodes that are not declared failed
	unheard  []gossip.Address // other nodes without a heartbeat since the entry
	unaware  []Dispute        // nodes that do not know of a return
	unstated []gossip.Address // revived nodes whose first state map is due
	returns  []gossip.Return  // one for each revived node, the least known first
	restsOn  revivalEvidence
	dead     int
	bound    time.Duration
}

// open reports whether a node delays the end.
func (f clusterState) open() bool {
	return len(f.disputed)+len(f.unheard)+len(f.unaware)+len(f.unstated) > 0
}

func (r *Run) assess(s *consensus.State) clusterState {
	var f clusterState
	// Users start the node first and type 3 afterwards, which may take them a while.
	returned := r.began.Add(-r.setup.Bound(s.Len(), 1))
	for i := range s.Len() {
		n := s.At(i)
		if r.counts(n, returned) {
			f.counted = append(f.counted, n)
		} else if r.awaits(n) {
			f.unheard = append(f.unheard, n.Address)
		}
		if disputed(n) {
			f.disputed = append(f.disputed, n)
		}
		if n.Failed || n.Silent {
			f.dead++
		}
	}
	f.bound = r.setup.Bound(s.Len(), f.dead)
	if r.kind == Revival {
		f.bound = max(f.bound, r.returnBound(s.Len(), f.dead))
		for _, n := range f.counted {
			r.follow(s, n, &f)
		}
		slices.SortStableFunc(f.returns, func(a, b gossip.Return) int { return len(b.Unaware) - len(a.Unaware) })
	}
	return f
}

// awaits reports whether the user may just have ended n or, in case 3, started it again.
func (r *Run) awaits(n consensus.Node) bool {
	if r.kind == Revival {
		return !n.Silent && !n.FailedAt.IsZero() && n.HeartbeatAt.Before(n.Since)
	}
	return n.Fresh && !n.HeartbeatAt.After(r.began)
}

// counts reports whether n is a victim or, in case 3, was revived since the given time. A node that has never called
// this monitor is no victim, because it may have died before the monitor started.
func (r *Run) counts(n consensus.Node, since time.Time) bool {
	if r.kind == Revival {
		return !n.Failed && n.Beating && n.Incarnation > n.FailedIncarnation &&
			!n.ClearedAt.Before(since) && !r.memory.revived[n.Address].Equal(n.ClearedAt)
	}
	return n.Failed && !n.Unheard && !r.memory.victims[n.Address].Equal(n.SilentSince)
}

// disputed reports whether n is silent but not declared failed. An address that has never
// called the monitor may be invented, so it does not delay the end.
func disputed(n consensus.Node) bool { return n.Silent && !n.Failed && !n.Unheard }
