package program

import (
	"log/slog"
	"slices"
	"sync"

	"gossiprpc/gossipnode/agreement"
)

const (
	// maxComplete is the length up to which a verdictQueue keeps every event.
	maxComplete = 4096
	// maxQueued limits a verdictQueue even if each event is about another member.
	maxQueued = 4 * maxComplete
)

// verdictQueue holds the events that wait for the command of --on-verdict. In a long queue, a member's new event
// replaces its earlier ones, so that the command's last word on each member is right.
type verdictQueue struct {
	log *slog.Logger

	mu      sync.Mutex
	changed sync.Cond
	waiting []agreement.Event
	closed  bool
	// lost counts the events that were dropped without a newer one about the same member. It may be read after close.
	lost int
}

func newVerdictQueue(log *slog.Logger) *verdictQueue {
	q := &verdictQueue{log: log}
	q.changed.L = &q.mu
	return q
}

// put adds an event. It never waits for the command.
func (q *verdictQueue) put(e agreement.Event) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting) >= maxComplete {
		q.waiting = slices.DeleteFunc(q.waiting, func(old agreement.Event) bool {
			if old.Node == e.Node {
				q.log.Warn("--on-verdict is too slow, so a newer verdict replaces this one", "verdict", old.String())
			}
			return old.Node == e.Node
		})
	}
	if len(q.waiting) == maxQueued {
		q.log.Error("--on-verdict is too slow, and does not run for this verdict", "verdict", q.waiting[0].String())
		q.waiting = q.waiting[1:]
		q.lost++
	}
	q.waiting = append(q.waiting, e)
	q.changed.Signal()
}

// close tells take that no more events will come.
func (q *verdictQueue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
	q.changed.Signal()
}

// take waits for the next event. It returns false when the queue is closed and empty.
func (q *verdictQueue) take() (e agreement.Event, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.waiting) == 0 && !q.closed {
		q.changed.Wait()
	}
	if len(q.waiting) == 0 {
		return e, false
	}
	i := q.next()
	e = q.waiting[i]
	q.waiting = slices.Delete(q.waiting, i, i+1)
	return e, true
}

// next returns the index of the event whose turn it is. A failure does not wait for the events about other members,
// because a node that starts gets a join for each of them. It does wait for those about the node itself, such as the end
// of being cut off. The events about one member always keep their order.
func (q *verdictQueue) next() int {
	failed := slices.IndexFunc(q.waiting, func(e agreement.Event) bool { return e.Kind == agreement.Failed })
	if failed < 0 {
		return 0
	}
	return slices.IndexFunc(q.waiting, func(e agreement.Event) bool { return e.Node == "" || e.Node == q.waiting[failed].Node })
}
