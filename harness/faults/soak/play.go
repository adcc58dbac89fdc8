package soak

import (
	"time"

	"gossiprpc/harness/scenario"
)

// timekeeper hands the lines of episodes to a session and records how soon the monitor reacts.
type timekeeper struct {
	session *scenario.Session
	pace    pace
	found   map[Kind]*timing
}

// timing records how quickly the monitor reacted to the episodes of one kind.
type timing struct {
	episodes, missed int
	longest          time.Duration
	nearest          float64 // largest share of its bound that a reaction took
}

// play runs one episode. If the monitor does not react in time, the session's verdict says so.
func (p *timekeeper) play(e Episode) error {
	t := p.found[e.Kind]
	if t == nil {
		t = &timing{}
		p.found[e.Kind] = t
	}
	t.episodes++
	now := p.session.Cluster().Now
	acted := now() // when the previous line began
	for _, s := range e.script(p.pace) {
		began := now()
		met, err := p.session.Try(s.line)
		if err != nil {
			return err
		}
		if !met {
			t.missed++
		}
		if s.within > 0 {
			took := now().Sub(acted)
			t.longest, t.nearest = max(t.longest, took), max(t.nearest, took.Seconds()/s.within.Seconds())
		}
		acted = began
	}
	return nil
}
