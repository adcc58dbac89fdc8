package hunt

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

// drawn are the protocols from which a seed draws. Another one in this list would change the plans of all seeds, so
// further protocols are run by name: see [DrawFor].
var drawn = []string{"random", "rr", "scrr", "brr"}

// Draw returns the draft for a seed.
func Draw(seed uint64) Draft {
	r := rand.New(rand.NewPCG(seed, 0xc4a05))
	d := Draft{
		Seed: seed, Protocol: drawn[r.IntN(len(drawn))], Nodes: 2 + r.IntN(9), Aligned: r.IntN(4) > 0,
		Timing: protocol.DefaultTiming(),
	}
	d.Chaos = time.Duration(30+r.IntN(90)) * time.Second
	if r.IntN(8) == 0 {
		d.Nodes = 11 + r.IntN(22)
	}
	d.Victims = 1 + r.IntN(2)
	if r.IntN(4) == 0 {
		d.Victims = 1 + r.IntN(d.Nodes)
	}
	d.Silent = r.IntN(2) == 0
	if r.IntN(4) == 0 {
		d.Freshness = protocol.Emission
	}
	delays := []sim.Delay{
		{Shape: sim.Constant, Low: time.Millisecond},
		{Shape: sim.Uniform, Low: 100 * time.Microsecond, High: 20 * time.Millisecond},
		{Shape: sim.Exponential, Low: time.Millisecond, High: 10 * time.Millisecond},
		{Shape: sim.LogNormal, Low: time.Millisecond, High: 5 * time.Millisecond, Sigma: 1},
	}
	d.Peers.Delay, d.Servers.Delay = delays[r.IntN(len(delays))], delays[r.IntN(len(delays))]
	d.drawMachines(r)
	var on []Kind
	for _, k := range mixed() {
		if r.IntN(3) == 0 {
			on = append(on, k)
		}
	}
	if len(on) == 0 {
		on = []Kind{Crash}
	}
	for range 1 + r.IntN(12) {
		d.Faults = append(d.Faults, d.draw(r, on[r.IntN(len(on))]))
	}
	if beginsBadly(seed) {
		d.beginBadly()
	}
	if seed%25 == 7 { // more names than a round can call
		d.Faults = append(d.Faults, Fault{Kind: OldNames, Number: 100})
	}
	slices.SortStableFunc(d.Faults, func(a, b Fault) int { return int(a.At - b.At) })
	return d
}

// drawMachines gives some clusters inaccurate clocks, slow name lookups, or a node with a
// seed address that does not exist.
func (d *Draft) drawMachines(r *rand.Rand) {
	offsets, drifts, slowNames, wrongSeed := r.IntN(4) == 0, r.IntN(4) == 0, r.IntN(8) == 0, r.IntN(8) == 0
	for range d.Nodes {
		m := sim.Machine{}
		if offsets {
			m.Offset = time.Duration(r.IntN(1000)-500) * time.Millisecond
		}
		if drifts {
			m.PPM = int64(r.IntN(401) - 200)
		}
		if slowNames {
			m.Names = time.Duration(r.IntN(200)) * time.Millisecond
		}
		d.Machines = append(d.Machines, m)
	}
	if wrongSeed {
		d.Machines[r.IntN(d.Nodes)].Seed = "nowhere:5000"
	}
	d.Machines = append(d.Machines, sim.Machine{})
}

func (d *Draft) draw(r *rand.Rand, k Kind) Fault {
	// Times are whole milliseconds, so that some faults coincide.
	span := func(most time.Duration) time.Duration {
		return (1 + r.N(most/time.Millisecond)) * time.Millisecond
	}
	f := Fault{Kind: k, At: span(d.Chaos)}
	f.For = span(min(d.Chaos-f.At+time.Millisecond, 40*time.Second))
	node := func() string { return fmt.Sprintf("node%d", 1+r.IntN(d.Nodes)) }
	process := func() string {
		switch r.IntN(8) {
		case 0:
			return harness.Monitor
		case 1:
			return harness.Provider
		}
		return node()
	}
	switch k {
	case Crash, Unplug:
		f.Who = []string{process()}
		if f.Who[0] == harness.Monitor || f.Who[0] == harness.Provider {
			break
		}
		if r.IntN(4) == 0 {
			f.Who = d.some(r, 1+r.IntN(max(1, d.Nodes/2)))
		}
		if r.IntN(3) == 0 {
			f.For = 0
		}
	case Pause:
		f.Who = []string{process()}
	case Slow:
		f.Who, f.Span = []string{node()}, span(300*time.Millisecond)
	case Lose, Duplicate, Reorder:
		f.Share, f.On = r.Float64(), []Links{Peers, Servers}[r.IntN(2)]
		if k == Reorder {
			f.Span = span(4 * time.Second)
		}
	case Cut:
		f.Who = []string{process(), process()}
		if f.Who[0] == f.Who[1] {
			f.Who[1] = harness.Monitor
		}
	case Partition:
		f.Who = d.some(r, 1+r.IntN(d.Nodes))
		if r.IntN(4) == 0 {
			f.Who = []string{process()}
		}
	case Clock:
		f.Who, f.Span = []string{node()}, span(20*time.Second)-10*time.Second
	case Join:
		f.For = 0
	case Case:
		f.Number = 1 + r.IntN(3)
	case Forget:
		f.Who, f.For = []string{node()}, 0
	}
	return f
}

// some returns the names of n different random nodes.
func (d *Draft) some(r *rand.Rand, n int) []string {
	var names []string
	for _, i := range r.Perm(d.Nodes)[:n] {
		names = append(names, fmt.Sprintf("node%d", i+1))
	}
	return names
}
