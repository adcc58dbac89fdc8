// This command is gossiprpc with the template of "new detector", and with broken detectors around that template.
package main

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"gossiprpc/gossipnode/door"
	"gossiprpc/harness/program"
)

type step func(d *detector, now time.Time, e door.Event) []door.Effect

// changed is the template with another Step.
type changed struct {
	*detector
	step step
}

func (c changed) Step(now time.Time, e door.Event) []door.Effect { return c.step(c.detector, now, e) }

func variant(name string, s step) door.Kind {
	k := kind
	k.Name, k.New = name, func(n door.Node) door.Detector { return changed{kind.New(n).(*detector), s} }
	return k
}

// without drops all effects of one type.
func without[T door.Effect](d *detector, now time.Time, e door.Event) []door.Effect {
	return slices.DeleteFunc(d.Step(now, e), func(e door.Effect) bool { _, is := e.(T); return is })
}

// prejudiced takes answers only from its first peer.
func prejudiced(d *detector, now time.Time, e door.Event) []door.Effect {
	if r, ok := e.(door.Received); ok && string(r.Body) == "yes" && r.From != d.peers[0] {
		return nil
	}
	return d.Step(now, e)
}

func mapOrder(d *detector, now time.Time, e door.Event) []door.Effect {
	if _, tick := e.(door.Tick); tick && len(d.missed) == len(d.peers) {
		d.peers = slices.Collect(maps.Keys(d.missed))
	}
	return d.Step(now, e)
}

func dice(d *detector, now time.Time, e door.Event) []door.Effect {
	effects := d.Step(now, e)
	if _, tick := e.(door.Tick); tick {
		d.next = d.next.Add(-rand.N(d.Heartbeat / 10))
	}
	return effects
}

// answered has the time at which any node has last heard of a peer.
var answered = map[door.Address]time.Time{}

func sharing(d *detector, now time.Time, e door.Event) []door.Effect {
	if r, ok := e.(door.Received); ok {
		answered[r.From] = now
	}
	for _, peer := range d.peers {
		if now.Sub(answered[peer]).Abs() < d.Heartbeat {
			d.missed[peer] = 0
		}
	}
	return d.Step(now, e)
}

func tickless(d *detector, now time.Time, e door.Event) []door.Effect {
	defer func() { d.next = time.Time{} }()
	return d.Step(now, e)
}

// talkative is not broken. It prints a line for each refused message, and explains its verdicts.
func talkative(d *detector, now time.Time, e door.Event) []door.Effect {
	if failed, ok := e.(door.CallFailed); ok {
		fmt.Println("printed by", d.Self, "about", failed.To, "at", now.UnixNano())
	}
	return d.Step(now, e)
}

func main() {
	boastful := variant("boastful", (*detector).Step)
	boastful.Parameters = map[string]any{"misses": 15}
	boastful.Bound = func(s door.Settings, _ int) time.Duration { return 5 * s.Heartbeat }
	os.Exit(program.Main(kind, boastful,
		variant("prejudiced", prejudiced),
		variant("never-declares", without[door.Declare]),
		variant("never-clears", without[door.Clear]),
		variant("map-order", mapOrder),
		variant("dice", dice),
		variant("sharing", sharing),
		variant("tickless", tickless),
		variant("talkative", talkative),
		chen("nfd"), chen("once"), chen("unheard"), chen("forget"), chen("bystander"), chen("stuck"), chen("wrap"),
		chen("grudge"), chen("single-minded"),
	))
}
