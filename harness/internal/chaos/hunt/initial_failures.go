package hunt

import (
	"math/rand/v2"
	"slices"
	"time"

	"gossiprpc/harness"
)

// beginsBadly reports whether the seed's plan begins with a failure of many nodes. All
// other seeds still give the plans that they gave before such beginnings existed.
func beginsBadly(seed uint64) bool { return seed%10 < 2 }

// beginBadly puts a failure of many nodes before the plan's faults, soon after the
// cluster has joined. It has its own random source.
func (d *Draft) beginBadly() {
	r := rand.New(rand.NewPCG(d.Seed, 0xbe61))
	after := func(most time.Duration) time.Duration {
		return (1 + r.N(most/time.Millisecond)) * time.Millisecond
	}
	all := d.some(r, d.Nodes)
	at := time.Millisecond
	if r.IntN(2) == 0 {
		at = after(20 * time.Second)
	}
	var begin []Fault
	switch r.IntN(4) {
	case 0: // all nodes lose power, and some return
		back := 1 + r.IntN(d.Nodes)
		begin = append(begin, Fault{Kind: Crash, At: at, For: after(20 * time.Second), Who: all[:back]})
		if back < d.Nodes {
			begin = append(begin, Fault{Kind: Crash, At: at, Who: all[back:]})
		}
	case 1: // nodes reach the monitor and the provider, but not each other, and one node dies
		begin = append(begin,
			Fault{Kind: Apart, At: at, For: after(d.Chaos), Who: all},
			Fault{Kind: Crash, At: at + after(40*time.Second), Who: all[:1]})
	case 2: // new nodes join and die soon
		for range 1 + r.IntN(8) {
			begin = append(begin, Fault{Kind: Join, At: at, For: after(3 * time.Second)})
		}
	case 3: // most nodes die, and the monitor restarts
		begin = append(begin,
			Fault{Kind: Crash, At: at, Who: all[:max(1, d.Nodes-1-r.IntN(2))]},
			Fault{Kind: Crash, At: at + after(20*time.Second), For: after(time.Second), Who: []string{harness.Monitor}})
	}
	d.Faults = slices.Concat(begin, d.Faults)
}
