package compare

import (
	"time"

	"gossiprpc/internal/gossip"
)

// ledger records who considers whom failed. Its measures are those of Chen, Toueg and Aguilera (On the
// quality of service of failure detectors, 2002).
type ledger struct {
	held   map[pair]time.Duration // since when
	errors int                    // judgements about running nodes
	wrong  time.Duration          // total length of those that have ended
	victim gossip.Address
	died   time.Duration
	first  time.Duration // from the death to the first judgement about the victim; -1: none yet
}

type pair struct{ observer, node gossip.Address }

func newLedger() *ledger { return &ledger{held: map[pair]time.Duration{}, first: -1} }

// say records that an observer considers a node failed, or no longer does.
func (l *ledger) say(at time.Duration, observer, node gossip.Address, failed bool) {
	p := pair{observer, node}
	since, held := l.held[p]
	switch {
	case held == failed || observer == l.victim:
	case failed:
		l.held[p] = at
		if node != l.victim {
			l.errors++
		} else if l.first < 0 {
			l.first = at - l.died
		}
	default:
		delete(l.held, p)
		if node != l.victim {
			l.wrong += at - since
		}
	}
}

// mistaken returns for how long judgements about running nodes have stood, in total.
func (l *ledger) mistaken(now time.Duration) time.Duration {
	total := l.wrong
	for p, since := range l.held {
		if p.node != l.victim {
			total += now - since
		}
	}
	return total
}

// kill says that a node dies now. Judgements about it are right from now on, and its own count no more.
func (l *ledger) kill(now time.Duration, victim gossip.Address) {
	l.victim, l.died = victim, now
	for p, since := range l.held {
		switch victim {
		case p.node:
			l.wrong += now - since
			l.held[p], l.first = now, 0
		case p.observer:
			l.wrong += now - since
			delete(l.held, p)
		}
	}
}

// found returns the time from the death until the last observer considered the victim failed. It returns
// false if one of them does not do so now.
func (l *ledger) found(observers []gossip.Address) (last time.Duration, all bool) {
	for _, o := range observers {
		since, held := l.held[pair{o, l.victim}]
		if !held {
			return 0, false
		}
		last = max(last, since-l.died)
	}
	return last, true
}
