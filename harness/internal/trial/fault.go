package trial

import (
	"context"
	"fmt"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
)

// Fault is a way in which a node runs, but is half broken. A trial with a fault has no death.
type Fault struct {
	Needs  string          // a command for [harness.Can]
	nodes  int             // that are faulty
	spells []time.Duration // for which the fault lasts; a [Recovery] follows each
	// set begins or ends the fault. all has every process of the cluster.
	set func(ctx context.Context, c harness.Cutting, faulty, all []string, on bool) error
}

// Recovery is the time after a fault in which verdicts still count.
const Recovery = 20 * time.Second

// The faults. Lossy, Deaf and DeadLink follow Suresh and others (Rapid, USENIX ATC 2018).
var (
	// Pause stops a process for 5 s.
	Pause = Pauses(Stop, 1)
	// Blip pulls a node's cable for 2 s.
	Blip = &Fault{"cut", 1, []time.Duration{2 * time.Second}, dropping(1, func(faulty, all []string) []harness.Link {
		return append(harness.Links(faulty, all), harness.Links(all, faulty)...)
	})}
	// Lossy loses 80 % of what a node sends, for a minute.
	Lossy = &Fault{"loss", 1, []time.Duration{time.Minute}, dropping(0.8, harness.Links)}
	// Deaf lets a node receive nothing for half of the time, twice.
	Deaf = &Fault{"cut", 1, []time.Duration{Recovery, Recovery}, dropping(1, func(faulty, all []string) []harness.Link {
		return harness.Links(all, faulty)
	})}
	// DeadLink cuts both directions between two neighbours, for a minute.
	DeadLink = &Fault{"cut", 2, []time.Duration{time.Minute}, dropping(1, func(faulty, _ []string) []harness.Link {
		return harness.Links(faulty, faulty)
	})}
)

// Pauses returns the fault of a process that stops several times, each time for d.
func Pauses(d time.Duration, times int) *Fault {
	return &Fault{"pause", 1, slices.Repeat([]time.Duration{d}, times), pause}
}

func pause(ctx context.Context, c harness.Cutting, faulty, _ []string, on bool) error {
	if on {
		return c.Pause(ctx, faulty...)
	}
	return c.Resume(ctx, faulty...)
}

// dropping returns the set function of a fault in which some links lose a share of what they carry.
func dropping(
	share float64, links func(faulty, all []string) []harness.Link,
) func(context.Context, harness.Cutting, []string, []string, bool) error {
	return func(ctx context.Context, c harness.Cutting, faulty, all []string, on bool) error {
		if on {
			return c.Drop(ctx, share, links(faulty, all)...)
		}
		return c.Drop(ctx, 0, links(faulty, all)...)
	}
}

// bear lets a node, and as many neighbours as the fault needs, bear the trial's fault.
func (p *trialRun) bear(first string) {
	f, all := p.trial.Fault, p.trial.WithServers(p.cluster.Nodes())
	faulty := neighbours(p.cluster.Nodes(), first, f.nodes)
	var addresses []gossip.Address
	for _, name := range faulty {
		addresses = append(addresses, p.cluster.Address(name))
	}
	p.watcher.MarkFaulty(addresses...)
	set := func(on bool, length time.Duration) {
		p.do(func(ctx context.Context) error {
			if c, ok := p.cluster.(harness.Cutting); ok {
				return f.set(ctx, faultLoggingCluster{c, p.events}, faulty, all, on)
			}
			return fmt.Errorf("half-broken nodes: %w", harness.ErrUnsupported)
		})
		p.pass(length, nil)
	}
	for _, spell := range f.spells {
		set(true, spell)
		set(false, Recovery)
	}
}
