package soak

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
)

// Kind is the kind of fault in an episode.
type Kind string

// The kinds of episodes. Each ends with all processes running. Nap, Blink and Away must
// not lead to any failure verdict.
const (
	Death     Kind = "kill"      // nodes are killed, found dead, and restarted
	Interrupt Kind = "interrupt" // the same with one Ctrl-C
	Pause     Kind = "pause"     // nodes are paused, found dead, and resumed
	Nap       Kind = "nap"       // processes are paused, nodes for less than T_fail
	Blink     Kind = "blink"     // nodes are killed and restarted at once
	Away      Kind = "away"      // the monitor or the provider ends and comes back
	Storm     Kind = "storm"     // nodes are killed or paused one by one, and come back too soon to be found
)

// weights say how often each kind is drawn.
var weights = []struct {
	kind  Kind
	often int
}{{Death, 6}, {Interrupt, 2}, {Pause, 3}, {Nap, 2}, {Blink, 2}, {Away, 2}, {Storm, 3}}

// Episode is one fault from its beginning to its end.
type Episode struct {
	Kind Kind
	Who  []string
	For  time.Duration // how long it lasts, in addition to the waits for verdicts
	Rest time.Duration // how long nothing happens afterwards
	// Still says for each node of a Storm whether it is paused instead of killed.
	Still []bool
}

func (e Episode) String() string {
	return fmt.Sprintf("%s %s", e.Kind, strings.Join(e.Who, " "))
}

// spared is the number of nodes that are never ended, counted from node1. Growth over
// time only shows in processes that live for the whole soak.
const spared = 2

// episodeGenerator draws episodes. The same seed gives the same episodes.
type episodeGenerator struct {
	random *rand.Rand
	nodes  []string
	fail   time.Duration
	// sparing is true if the monitor and the provider may only be paused, not ended.
	sparing bool
}

func newEpisodeGenerator(seed uint64, nodes []string, fail time.Duration) *episodeGenerator {
	return &episodeGenerator{random: rand.New(rand.NewPCG(seed, 0x50a4)), nodes: nodes, fail: fail}
}

// next draws an episode.
func (d *episodeGenerator) next() Episode {
	e := Episode{Kind: d.kind(), For: d.span(2 * d.fail), Rest: d.span(d.fail)}
	switch e.Kind {
	case Away:
		e.Who = []string{[]string{harness.Monitor, harness.Provider}[d.random.IntN(2)]}
		if d.sparing {
			e.Kind = Nap
		}
	case Nap:
		e.For = d.span(d.fail * 2 / 5)
		e.Who = d.some(d.nodes, 1+d.random.IntN(max(1, len(d.nodes)/4)))
	case Pause:
		e.Who = d.some(d.nodes, d.few())
	case Blink:
		e.Who = d.some(d.nodes[spared:], 1)
	case Storm:
		e.Who = d.some(d.nodes[spared:], min(d.most(), 2+d.random.IntN(3)))
		for range e.Who {
			e.Still = append(e.Still, d.random.IntN(2) == 0)
		}
	default:
		e.Who = d.some(d.nodes[spared:], d.few())
	}
	return e
}

func (d *episodeGenerator) kind() Kind {
	var lots []Kind
	for _, w := range weights {
		lots = append(lots, slices.Repeat([]Kind{w.kind}, w.often)...)
	}
	return lots[d.random.IntN(len(lots))]
}

// few returns 1 in most cases, and sometimes as many nodes as may be down at once.
func (d *episodeGenerator) few() int {
	if d.random.IntN(3) > 0 {
		return 1
	}
	return 1 + d.random.IntN(d.most())
}

// most returns how many nodes may be down at once: fewer than half. With half of them
// down, one late heartbeat can make the monitor deaf, and it may then need twice the
// bound (docs/DECISIONS.md, "Verdict").
func (d *episodeGenerator) most() int { return (len(d.nodes) - 1) / 2 }

func (d *episodeGenerator) some(names []string, n int) []string {
	n = min(n, len(names))
	picked := make([]string, n)
	for i, at := range d.random.Perm(len(names))[:n] {
		picked[i] = names[at]
	}
	slices.Sort(picked)
	return picked
}

// span draws a duration of up to most.
func (d *episodeGenerator) span(most time.Duration) time.Duration {
	return 1 + d.random.N(most)
}
