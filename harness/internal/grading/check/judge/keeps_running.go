package judge

import (
	"fmt"
	"slices"
	"time"
)

// Trouble is something that a node must survive.
type Trouble struct {
	What  string // such as "the seed does not answer"
	Hint  string
	Since time.Duration
	Alone bool // the program knows nobody to gossip to
}

// Survives judges whether heartbeats and rounds go on after a trouble.
func Survives(x Trouble) Judge {
	return func(t Transcript) *Complaint {
		c := &Complaint{Expected: "heartbeats and gossip go on when " + x.What, Hint: x.Hint, Outgoing: true}
		// An error often ends the rounds only when the next one is due.
		enough := int(2*t.Timing.Gossip/t.Timing.Heartbeat) + 1
		if n := CountBeats(t, x.Since); n < enough {
			c.Came = fmt.Sprintf("%s in the %.1f s since then", count(n, "heartbeat"), (t.Now - x.Since).Seconds())
			c.About = []string{"setheartbeatTime", "acceptSyn", "receiveGossip"}
			return c
		}
		if len(t.rounds(x.Since)) == 0 && !x.Alone {
			c.Came, c.About = "heartbeats, but no gossip since then", []string{"acceptSyn", "receiveGossip"}
			return c
		}
		return nil
	}
}

// Tries judges whether the program has called one of some processes that do not answer. times is how
// often it must have called.
func Tries(since time.Duration, times int, hint string, processes ...string) Judge {
	return func(t Transcript) *Complaint {
		calls := 0
		for _, m := range t.Messages {
			if m.Lost && m.At >= since && slices.Contains(processes, m.To) {
				calls++
			}
		}
		if calls >= times {
			return nil
		}
		whom := the(processes[0])
		if len(processes) > 1 {
			whom = "one of its peers"
		}
		return &Complaint{
			Expected: fmt.Sprintf("the node goes on to call %s, which does not answer", whom),
			Came:     fmt.Sprintf("%s in %.1f s", count(calls, "call"), (t.Now - since).Seconds()), Hint: hint,
		}
	}
}
