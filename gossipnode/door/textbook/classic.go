package textbook

import (
	"cmp"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/door"
)

// Classic is the gossip of van Renesse, Minsky and Hayden (1998). In each gossip interval a node raises its counter
// and sends all counters to one random peer. A peer has failed if its counter has not risen for T_fail. It is
// forgotten after T_cleanup, which is cleanup times T_fail.
//
// Without cleanup that is the paper's 2 T_fail, or more if T_fail is too short for the cluster's size. Otherwise the
// last counter of a dead node would return to nodes that have forgotten it, for ever. The detector
// classic:cleanup=1 shows this mistake. The harness does not examine the built-in detectors, so it runs that too.
//
// Among n nodes, false failures are frequent unless T_fail is about 3.5 log2(n) gossip intervals. That is 32 s for
// eight nodes with the default intervals.
var Classic = door.Kind{
	Name:       "classic",
	Title:      "Classic gossip",
	Sends:      "sends all its counters to a random peer every {gossip}",
	Suspects:   "whose counter has not risen for {fail}",
	Parameters: map[string]any{"cleanup": 0.0},
	Bound:      classicBound,
	New: func(n door.Node) door.Detector {
		// The counter begins at the clock, so that it is higher than in the node's last life.
		d := &classicGossip{Node: n, counter: n.Started.UnixMilli(), list: map[door.Address]heartbeatEntry{}}
		d.nextRound = n.Started.Add(n.Random.N(n.Gossip))
		d.deadline = d.nextRound
		return d
	},
}

// classicBound allows for a last counter that reaches the last node late. Chance allows no strict bound.
func classicBound(s door.Settings, nodes int) time.Duration {
	return s.Fail + time.Duration(4*bits.Len(uint(nodes)))*s.Gossip
}

type classicGossip struct {
	door.Node
	cleanup                       float64 // T_cleanup in seconds
	counter                       int64
	peers                         []door.Address
	list                          map[door.Address]heartbeatEntry // the peers that are not forgotten
	nextRound, nextCall, deadline time.Time
}

type heartbeatEntry struct {
	counter int64
	rose    time.Time
	failed  bool
}

func (d *classicGossip) Deadline() time.Time { return d.deadline }

func (d *classicGossip) Step(now time.Time, e door.Event) (effects []door.Effect) {
	switch e := e.(type) {
	case door.Members:
		d.peers = e.Peers
		usual := max(2*d.Fail, classicBound(d.Settings, len(d.peers)))
		d.cleanup = cmp.Or(d.Float("cleanup")*d.Fail.Seconds(), usual.Seconds())
		for _, peer := range e.New {
			d.list[peer] = heartbeatEntry{rose: now}
		}
	case door.Received:
		for line := range strings.SplitSeq(string(e.Body), "\n") {
			name, number, _ := strings.Cut(line, " ")
			counter, err := strconv.ParseInt(number, 36, 64)
			at, known := slices.BinarySearch(d.peers, door.Address(name))
			if err == nil && known && counter > d.list[d.peers[at]].counter {
				d.list[d.peers[at]] = heartbeatEntry{counter: counter, rose: now}
				effects = append(effects, door.Clear{Peer: d.peers[at]})
			}
		}
	case door.Tick:
		if !now.Before(d.nextRound) {
			effects = d.round(now)
		}
		d.deadline = d.nextRound
		for _, peer := range d.peers {
			switch e, listed := d.list[peer]; {
			case listed && !e.failed && now.Sub(e.rose) >= d.Fail:
				d.list[peer] = heartbeatEntry{e.counter, e.rose, true}
				effects = append(effects, door.Declare{Peer: peer})
			case e.failed && now.Sub(e.rose).Seconds() >= d.cleanup:
				delete(d.list, peer)
			case listed && !e.failed && e.rose.Add(d.Fail).Before(d.deadline):
				d.deadline = e.rose.Add(d.Fail)
			}
		}
	}
	return effects
}

// round gossips with one listed peer. The paper mends partitions by rare broadcasts. Here a node also calls one
// forgotten peer in each T_fail.
func (d *classicGossip) round(now time.Time) (effects []door.Effect) {
	d.nextRound, d.counter = now.Add(d.Gossip), d.counter+1
	body := strconv.AppendInt([]byte(d.Self+" "), d.counter, 36)
	var listed, forgotten []door.Address
	for _, peer := range d.peers {
		if e, ok := d.list[peer]; !ok {
			forgotten = append(forgotten, peer)
		} else if listed = append(listed, peer); !e.failed {
			body = strconv.AppendInt(append(body, "\n"+peer+" "...), e.counter, 36)
		}
	}
	if len(listed) > 0 {
		effects = append(effects, door.Send{To: listed[d.Random.IntN(len(listed))], Body: body})
	}
	if len(forgotten) > 0 && !now.Before(d.nextCall) {
		d.nextCall = now.Add(d.Fail)
		effects = append(effects, door.Send{To: forgotten[d.Random.IntN(len(forgotten))], Body: body})
	}
	return effects
}
