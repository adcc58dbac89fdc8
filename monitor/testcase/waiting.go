package testcase

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
)

const (
	maxNodesNamed     = 4 // nodes named in one text
	maxObserversNamed = 3 // observers named for one node
)

// Waiting describes in one line what the case still needs, for example "1 of 2 failed; node6:5000:
// 5 of 6 observers suspect it, node2:5000 does not yet". If the monitor hears too few nodes, the
// line also says so: "deaf: hears 1 of 8". ahead is the difference between the wall clock and the
// times that are passed to the case.
func (r *Run) Waiting(s *consensus.State, ahead time.Duration) string {
	f := r.assess(s)
	what := "failed"
	if r.kind == Revival {
		what = "alive again"
	}
	parts := []string{fmt.Sprintf("%d of %d %s", len(f.counted), r.kind.needs(), what)}
	if len(f.counted) > r.kind.needs() {
		parts[0] = fmt.Sprintf("%d %s", len(f.counted), what)
	}
	var about perNodeTexts
	if len(f.counted) < r.kind.needs() {
		about = r.missing(s, ahead)
	} else {
		for _, back := range f.returns {
			about.add(func() string { return awareness(back) })
		}
		for _, n := range f.disputed {
			about.add(func() string { return suspicion(s, n, ahead) })
		}
		if len(f.unheard) > 0 {
			parts = append(parts, "no heartbeat since the case began from "+gossip.Few(f.unheard, maxObserversNamed))
		}
		if len(f.unstated) > 0 {
			parts = append(parts, "no state map since the restart from "+gossip.Few(f.unstated, maxObserversNamed))
		}
	}
	parts = append(parts, about.first...)
	if about.more > 0 {
		parts = append(parts, fmt.Sprintf("%d more", about.more))
	}
	if h := s.Hearing(); h.Deaf {
		parts = append(parts, h.String())
	}
	if r.enough {
		parts = append(parts, "stops waiting at "+r.deadline.Add(ahead).Format(time.TimeOnly))
	}
	return strings.Join(parts, "; ")
}

// perNodeTexts holds the texts about the first few nodes, and the number of other nodes. In a large
// cluster it would take too long to make all texts.
type perNodeTexts struct {
	first []string
	more  int
}

func (t *perNodeTexts) add(text func() string) {
	if len(t.first) == maxNodesNamed {
		t.more++
		return
	}
	t.first = append(t.first, text())
}

// missing returns a text for each node that may count soon, or that the user may expect to count.
func (r *Run) missing(s *consensus.State, ahead time.Duration) perNodeTexts {
	if r.kind == Revival {
		return r.missingReturn(s, ahead)
	}
	var out perNodeTexts
	var suspected []consensus.Node
	silent := false
	for _, n := range s.Nodes() {
		switch {
		case n.Failed && n.Unheard:
			out.add(func() string {
				return fmt.Sprintf("%s: failed, but does not count, because it has never called this monitor", n.Address)
			})
		case n.Failed:
		case disputed(n):
			silent = true
			out.add(func() string { return suspicion(s, n, ahead) })
		case n.Suspecting > 0 && !n.SuspectedAt.IsZero():
			suspected = append(suspected, n)
		}
	}
	if silent {
		return out // the others are only suspected, and may still be alive
	}
	slices.SortStableFunc(suspected, func(a, b consensus.Node) int { return b.Suspecting - a.Suspecting })
	for _, n := range suspected {
		out.add(func() string { return suspicion(s, n, ahead) })
	}
	return out
}

// missingReturn says why case 3 has no revived node yet, and what the user can do.
func (r *Run) missingReturn(s *consensus.State, ahead time.Duration) perNodeTexts {
	var out perNodeTexts
	var last consensus.Node // the node that came back last
	for _, n := range s.Nodes() {
		if text := r.notRevived(n); text != "" {
			out.add(func() string { return text })
		} else if n.ClearedAt.After(last.ClearedAt) {
			last = n
		}
	}
	nothingToRestart := len(out.first) == 0
	if !last.ClearedAt.IsZero() {
		at := last.ClearedAt.Add(ahead).Format(time.TimeOnly)
		out.first = slices.Insert(out.first, 0, fmt.Sprintf("%s came back at %s, %s", last.Address, at, r.uncounted(s, last)))
	} else if nothingToRestart {
		out.first = append(out.first, "no node has failed yet")
	}
	if nothingToRestart {
		out.first = append(out.first, "kill a node and restart it once it is declared failed, or type cancel")
	}
	return out
}

// uncounted says why the last return of n does not count for this case.
func (r *Run) uncounted(s *consensus.State, n consensus.Node) string {
	switch {
	case r.memory.revived[n.Address].Equal(n.ClearedAt):
		return "and an earlier test case has measured that"
	case n.Incarnation == n.FailedIncarnation:
		return "but without a restart"
	}
	return fmt.Sprintf("more than %.4g s before this test case began", r.setup.Bound(s.Len(), 1).Seconds())
}

func (r *Run) notRevived(n consensus.Node) string {
	switch {
	case n.Failed && n.Incarnation == n.FailedIncarnation:
		return fmt.Sprintf("%s: failed, not restarted yet", n.Address)
	case n.Failed:
		return fmt.Sprintf("%s: restarted, %d of %d observers still suspect it", n.Address, n.Suspecting, n.Observers)
	case n.Incarnation > n.FailedIncarnation && !n.Beating && !r.memory.revived[n.Address].Equal(n.ClearedAt):
		return fmt.Sprintf("%s: restarted, no heartbeat yet", n.Address)
	}
	return ""
}

// suspicion says why n has not been declared failed yet.
func suspicion(s *consensus.State, n consensus.Node, ahead time.Duration) string {
	reason, _ := s.Reason(n.Address)
	text := fmt.Sprintf("%s: %d of %d observers suspect it", n.Address, n.Suspecting, n.Observers)
	if n.Observers == 0 {
		text = fmt.Sprintf("%s: no eligible observer now", n.Address)
	} else if none := n.Observers - n.Opinions; none > 0 && n.Suspecting > 0 {
		text += fmt.Sprintf(" (%d without an opinion)", none)
	}
	if latest, missing := s.Latest(n.Address); missing {
		return fmt.Sprintf("%s, failed at %s at the latest", text, latest.Add(ahead).Format(time.TimeOnly))
	}
	return text + notYet(reason.Missing)
}

// awareness says how many nodes know of a return.
func awareness(r gossip.Return) string {
	const text = "%d of %d nodes know that %s is back%s"
	return fmt.Sprintf(text, len(r.Aware), len(r.Aware)+len(r.Unaware), r.Node, notYet(r.Unaware))
}

// notYet names the nodes that are missing from a count, as in ", node2:5000 does not yet".
func notYet(nodes []gossip.Address) string {
	switch len(nodes) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf(", %s does not yet", nodes[0])
	}
	return fmt.Sprintf(", %s do not yet", gossip.Few(nodes, maxObserversNamed))
}
