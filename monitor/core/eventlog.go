package core

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// Entry is one line of the event log.
type Entry struct {
	At   time.Time
	Text string
}

// eventLog keeps the latest events. They are formatted only when they are read, because most
// of them never are.
type eventLog struct {
	size int // maximum number of entries
	// ring is a circular buffer. When it is full, the next event replaces the one at index oldest.
	ring   []loggedEvent
	oldest int
}

// loggedEvent is a text, or else an event of the consensus.
type loggedEvent struct {
	at    time.Time
	text  string
	event shortenedEvent
}

func (e loggedEvent) String() string {
	if e.text != "" {
		return e.text
	}
	return e.event.String()
}

// maxNamed limits the node names in one message. A name has up to 253 characters, and any caller can invent thousands
// of nodes.
const maxNamed = 8

// few formats the first maxNamed addresses, followed by the number of the remaining ones.
func few(as []gossip.Address) string { return gossip.Few(as, maxNamed) }

func more(n int) string {
	if n <= 0 {
		return ""
	}
	return fmt.Sprintf(" and %d more", n)
}

// shortenedEvent is an event whose list of observers is cut to maxNamed. more is the number of omitted observers.
type shortenedEvent struct {
	event consensus.Event
	more  int
}

func briefly(e consensus.Event) shortenedEvent {
	b := shortenedEvent{event: e, more: len(e.Observers) - maxNamed}
	if b.more > 0 {
		b.event.Observers = slices.Clone(e.Observers[:maxNamed])
	}
	return b
}

func (b shortenedEvent) String() string { return b.event.String() + more(b.more) }

func (l *eventLog) add(e loggedEvent) {
	if len(l.ring) < l.size {
		l.ring = append(l.ring, e)
		return
	}
	l.ring[l.oldest] = e
	l.oldest = (l.oldest + 1) % l.size
}

// latest returns the last n entries or fewer, oldest first.
func (l *eventLog) latest(n int) []Entry {
	n = min(n, len(l.ring))
	out := make([]Entry, 0, n)
	for i := len(l.ring) - n; i < len(l.ring); i++ {
		e := l.ring[(l.oldest+i)%len(l.ring)]
		out = append(out, Entry{At: e.at, Text: e.String()})
	}
	return out
}

// maxWarnings limits the warnings about nodes' reports per minute, because any caller can trigger them.
const maxWarnings = 16

// warningLimiter counts the warnings in the minute that ends at until.
type warningLimiter struct {
	until time.Time
	count int
}

// warn logs a warning and adds it to the event log.
func (c *Core) warn(now time.Time, text string, fields ...machine.Field) {
	if !now.Before(c.warnings.until) {
		c.warnings = warningLimiter{until: now.Add(time.Minute)}
	}
	if c.warnings.count++; c.warnings.count > maxWarnings {
		return
	}
	l := machine.Log{Level: machine.Warn, Text: text, Fields: fields}
	c.emit(l)
	c.note(now, l.String())
}
