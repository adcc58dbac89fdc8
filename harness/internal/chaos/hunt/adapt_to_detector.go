package hunt

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/chaos"
)

// DrawFor returns the draft of a seed for a detector. Some seeds also get half-broken nodes: a fifth if there is a
// monitor, and else three quarters.
func DrawFor(seed uint64, det chaos.Detector) Draft {
	d := Draw(seed)
	if all := det.Protocols(); !slices.Contains(all, d.Protocol) {
		d.Protocol = all[seed/5%uint64(len(all))]
	}
	spec, _ := catalog.ByName(d.Protocol)
	d.Setup = det.Apply(d.Setup)
	if !d.Monitored() && seed%4 != 0 || d.Monitored() && seed%5 == 4 {
		d.breakHalf()
	}
	votes := d.parameters().Votes(d.Agree)
	if !d.Monitored() {
		d.leaveAlone(spec)
		if votes {
			d.operate()
		}
		d.drawEpisodes(spec)
	}
	if votes {
		d.drawMajority()
	}
	return d
}

// breakHalf adds half-broken nodes to the faults, and to the deaths at the end. It has its own random source.
func (d *Draft) breakHalf() {
	r := rand.New(rand.NewPCG(d.Seed, 0x4a1f))
	broken := func(node string) Fault {
		f := d.draw(r, []Kind{Mute, Deaf}[r.IntN(2)])
		f.Who, f.How = []string{node}, []string{"drop", "refuse", "hang"}[r.IntN(3)]
		if r.IntN(2) == 0 {
			f.Who = append(f.Who, d.some(r, 1+r.IntN(d.Nodes))...)
		}
		return f
	}
	for range r.IntN(3) {
		d.Faults = append(d.Faults, broken(d.some(r, 1)[0]))
	}
	slices.SortStableFunc(d.Faults, func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
	before := []time.Duration{0, d.Timing.Fail, 6 * d.Timing.Fail}[r.IntN(3)]
	for _, node := range d.some(r, 1+r.IntN(max(1, d.Nodes/2))) {
		f := broken(node)
		if f.At, f.For = before, 0; r.IntN(6) == 0 {
			f = Fault{Kind: Lossy, At: before, Who: []string{node}, Share: 0.8}
		}
		d.Last = append(d.Last, f)
	}
	d.Heir = r.IntN(4) == 0
}

// operate gives a third of the seeds long links, and two fifths nodes that leave. It has its own random source.
func (d *Draft) operate() {
	r := rand.New(rand.NewPCG(d.Seed, 0x0be7))
	longest := d.Timing.Fail / 6 // with the network's own delays, the round trip for which the bound holds
	for links := 1 + r.IntN(4); d.Seed%3 == 0 && links > 0; links-- {
		d.Far = append(d.Far, Distance{
			d.some(r, 1+r.IntN(d.Nodes)), d.some(r, d.Nodes-r.IntN(d.Nodes)*r.IntN(2)),
			time.Duration(1+r.Int64N(longest.Milliseconds())) * time.Millisecond,
		})
	}
	for leaves := 1 + r.IntN(3); d.Seed%5 < 2 && leaves > 0; leaves-- {
		f := d.draw(r, Leave)
		if f.Who = d.some(r, 1+r.IntN(d.Nodes-1)); r.IntN(3) == 0 {
			f.For = 0
		}
		d.Faults = append(d.Faults, f)
	}
	slices.SortStableFunc(d.Faults, func(a, b Fault) int { return cmp.Compare(a.At, b.At) })
}

// leaveAlone fits the draft to a protocol without monitor and provider, and to its intervals. A gossip protocol gets
// those of the profile lan in half of the seeds.
func (d *Draft) leaveAlone(spec protocol.Spec) {
	server := func(name string) bool { return name == harness.Monitor || name == harness.Provider }
	d.Faults = slices.DeleteFunc(d.Faults, func(f Fault) bool {
		return f.Kind == Case || f.Kind == Forget || f.Kind == OldNames || slices.ContainsFunc(f.Who, server)
	})
	timing := catalog.DefaultTiming(spec)
	if d.Alone && d.Seed/7%2 == 0 {
		timing = protocol.LANTiming()
	}
	faster := d.Timing.Fail / timing.Fail
	d.Timing, d.Freshness, d.Chaos = timing, protocol.Arrival, d.Chaos/faster
	d.Aligned = d.Aligned || catalog.StyleOf(spec) == catalog.Library // it has no such setting
	for _, all := range [][]Fault{d.Faults, d.Last} {
		for i := range all {
			f := &all[i]
			f.At, f.For, f.Span, f.On = f.At/faster, f.For/faster, f.Span/faster, Peers
		}
	}
}
