package history

import (
	"maps"
	"time"

	"gossiprpc/internal/gossip"
)

// witnesses fills in the [Detection] of a node that is still dead. An opinion belongs to one process of an observer or
// judge, so the end of that process is no change of mind.
type witnesses struct {
	*Detection
	// final has those that had noticed the death when they went down or restarted. Their times no longer change.
	final map[gossip.Address]bool
	// unaware has the nodes that restarted before they had noticed the death. A new process may never hear of the dead
	// node, so the detection waits for it only once it suspects that node.
	unaware map[gossip.Address]bool
	// away has the nodes that were down at the death, or went down before they had noticed it. The detection waits for
	// them when they are back, until close is called.
	away map[gossip.Address]bool
	// decided is set by [Recorder.Detected]. From then on the detection waits for no further observer or judge.
	decided bool
}

func newWitnesses(d *Detection) witnesses {
	return witnesses{d, map[gossip.Address]bool{}, map[gossip.Address]bool{}, map[gossip.Address]bool{}, false}
}

// note records that an observer or judge considers the node dead, or no longer does. It reports whether the
// detection waits for that one.
func (w witnesses) note(by gossip.Address, dead bool, since time.Duration) (awaited bool) {
	if w.final[by] {
		return false
	}
	if dead {
		w.admit(by)
	} else {
		since = None
	}
	if w.First == None {
		w.First = since
	}
	if _, awaited = w.By[by]; awaited {
		w.By[by] = since
	}
	return awaited
}

// admit makes the detection wait for a restarted node that has turned out to know the dead one.
func (w witnesses) admit(who gossip.Address) {
	if w.unaware[who] && !w.decided {
		w.By[who], w.unaware[who] = None, false
	}
}

// release records that an observer or judge has gone down, or has restarted.
func (w witnesses) release(who gossip.Address, restarted bool) {
	switch since, awaited := w.By[who]; {
	case !awaited:
		w.unaware[who] = w.unaware[who] && restarted && w.Last() == None
	case since != None:
		w.final[who] = true
	case who != Monitor: // without the monitor, no judge would be left
		delete(w.By, who)
		w.unaware[who] = restarted && (!w.away[who] || w.Last() == None)
		w.away[who] = true
	}
	if restarted {
		delete(w.away, who)
	}
}

// rejoin makes the detection wait for a node that is back. If the node has noticed the death while it was away, it
// counts only if it changes its mind.
func (w witnesses) rejoin(who gossip.Address, noticed bool) {
	if _, awaited := w.By[who]; awaited || !w.away[who] {
		return
	}
	if w.unaware[who] = true; !noticed {
		w.admit(who)
	}
}

// close ends the wait for the nodes that have been away, and have not noticed the death since.
func (w witnesses) close() {
	for who := range w.away {
		delete(w.unaware, who)
		if w.By[who] == None {
			delete(w.By, who)
		}
	}
	clear(w.away)
}

// dropUndecided ends the wait for all nodes that have not noticed the death.
func (w witnesses) dropUndecided() {
	maps.DeleteFunc(w.By, func(_ gossip.Address, since time.Duration) bool { return since == None })
}

// noticed reports whether an observer or judge considers the node dead, or did so when its process ended.
func (d Detection) noticed(who gossip.Address) bool {
	since, awaited := d.By[who]
	return awaited && since != None
}

// dropNewcomers leaves out the processes that have started since the death, if the other judges have all declared it.
// A newcomer that has withdrawn its suspicion stays, because it lists the node as alive and still owes a verdict.
func (d *Death) dropNewcomers() {
	others := Detection{By: maps.Clone(d.Verdicts.By)}
	maps.DeleteFunc(others.By, func(judge gossip.Address, _ time.Duration) bool { return d.newcomers[judge] })
	if others.Last() == None {
		return
	}
	for judge := range d.newcomers {
		if d.Verdicts.noticed(judge) || d.Suspicions.noticed(judge) {
			delete(d.Verdicts.By, judge)
			delete(d.Suspicions.By, judge)
		}
	}
}
