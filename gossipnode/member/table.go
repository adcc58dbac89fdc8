package member

import (
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"gossiprpc/internal/wire"
)

// memberTable holds the latest state of each member, and which of them the program has not read yet.
type memberTable struct {
	// The signals have a buffer of one.
	changed   chan struct{} // the program has a change to read
	outOfStep chan struct{} // an exchange of metadata may be due
	exchanged chan struct{} // the result of allTold or lists may have changed
	met       chan struct{} // closed when another member is known to run

	// log gets a line for each change. It must not block, and is set before the first news arrives.
	log *slog.Logger

	mu                   sync.Mutex
	self                 *memberEntry
	members              map[string]*memberEntry
	unread               []string // members with unread changes, the longest unread first
	nextPrune            time.Time
	exchanges, questions int // under way; a question is an exchange that asks
}

type memberEntry struct {
	Member // as the program gets it
	*incarnation
	waiting Member // later news that waits for metadata; zero: none
	steps   int    // number of changes
	read    int    // number of the last change that the program has read
}

func newMemberTable(self Member) *memberTable {
	own := &memberEntry{Member: self, incarnation: &incarnation{value: wire.MetaValue{Meta: self.Meta}}}
	return &memberTable{
		changed: make(chan struct{}, 1), outOfStep: make(chan struct{}, 1), exchanged: make(chan struct{}, 1),
		met: make(chan struct{}), self: own, members: map[string]*memberEntry{self.Name: own},
		log: slog.New(slog.DiscardHandler),
	}
}

// note records news of a member in the given generation. If the member runs and its metadata is missing, the
// program gets the news later: see incarnation.go.
func (t *memberTable) note(m Member, generation int32) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.members[m.Name]
	switch {
	case e == nil && m.State == Left: // a stranger
		return
	case e == nil:
		t.prune(time.Now())
		e = &memberEntry{}
		t.members[m.Name] = e
	case m.State == Joined && e.State != 0: // the node forgets members earlier than the table
		m.State = Returned
	}
	if e.incarnation == nil || e.generation != generation {
		e.incarnation = &incarnation{generation: generation, met: time.Now()}
	}
	if e.waiting = m; !m.Alive() || e.certainty != missing {
		t.change(e, m)
	}
	signal(t.outOfStep)
	signal(t.exchanged)
}

func (t *memberTable) alive(name string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.members[name] != nil && t.members[name].Alive()
}

// lists reports whether the table lists all members that the node knew at the given time. A new member is missing
// while its metadata is being fetched. One that has just crashed is not waited for.
func (t *memberTable) lists(at time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range t.members {
		if e.State == 0 && !e.refused && !e.waiting.Since.After(at) {
			return false
		}
	}
	return true
}

// signal wakes a reader of c, and never waits.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// change makes m the state of a member, with its last known metadata.
func (t *memberTable) change(e *memberEntry, m Member) {
	if m.Meta, e.waiting = e.Meta, (Member{}); e.certainty != missing {
		m.Meta = e.value.Meta
	}
	if e.Member == m {
		return
	}
	if e.steps == e.read {
		t.unread = append(t.unread, m.Name)
	}
	e.Member = m
	e.steps++
	t.log.Info("peer "+m.State.String(), "member", t.self.Name, "peer", m.Name)
	if m.Alive() {
		t.meet()
	}
	signal(t.changed)
}

func (t *memberTable) meet() {
	select {
	case <-t.met:
	default:
		close(t.met)
	}
}

// lasts is how long a member is kept after it has failed or left.
const lasts = 24 * time.Hour

// expired reports whether the member failed or left long ago, and there is no later news of it.
func (e *memberEntry) expired(now time.Time) bool {
	return (e.State == Failed || e.State == Left) && e.waiting.State == 0 && now.Sub(e.Since) > lasts
}

// prune drops members that failed or left long ago, so that the table does not grow for ever. It
// keeps those with later news, which are about to return, and those whose end the program has yet to
// read. A program that reads no events has never been told of them, so it misses nothing.
func (t *memberTable) prune(now time.Time) {
	if now.Before(t.nextPrune) {
		return
	}
	t.nextPrune = now.Add(time.Minute)
	for name, e := range t.members {
		offered := len(t.unread) > 0 && t.unread[0] == name // report may be sending it
		if e.expired(now) && (e.steps == e.read || e.read == 0 && !offered) {
			delete(t.members, name)
		}
	}
	t.unread = slices.DeleteFunc(t.unread, func(name string) bool { return t.members[name] == nil })
}

// next returns the change to tell the program next, and its number. It returns false if there is
// none.
func (t *memberTable) next() (Event, int, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.unread) == 0 {
		return Event{}, 0, false
	}
	e := t.members[t.unread[0]]
	return Event{Member: e.Member, Missed: e.steps - e.read - 1}, e.steps, true
}

// took notes that the program has read the change that next returned. The member may have changed
// again since.
func (t *memberTable) took(name string, step int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.members[name]
	e.read = step
	t.unread = t.unread[1:]
	if e.steps > e.read {
		t.unread = append(t.unread, name)
	}
}

// all returns the members about which the program has been told, or is about to be.
func (t *memberTable) all() []Member {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := make([]Member, 0, len(t.members))
	for _, e := range t.members {
		if e.State != 0 && !e.expired(time.Now()) {
			all = append(all, e.Member)
		}
	}
	slices.SortFunc(all, func(a, b Member) int { return strings.Compare(a.Name, b.Name) })
	return all
}
