package figures

import (
	"fmt"
	"io"
	"path/filepath"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/sim"
)

// Options are the settings of the figures. Start from [DefaultOptions].
type Options struct {
	Folder    string  // where the files are written
	Seed      uint64  // of the first run of each point; later runs have the next numbers
	Runs      int     // runs of each point; fewer if clusters are large
	Loss      float64 // loss between nodes, for the frontier
	Timing    protocol.Timing
	CaseNodes []int   // cluster sizes in the report's figures
	Sizes     []int   // cluster sizes for detection time and traffic
	Speed     float64 // intervals in the report's figures are divided by it
	small     bool    // for tests: few nodes and short runs
}

// DefaultOptions returns the original's intervals and sizes, and ten runs as in its report.
func DefaultOptions() Options {
	return Options{
		Folder: "figures", Seed: 1, Runs: 10, Loss: 0.05, Timing: protocol.DefaultTiming(), Speed: 1,
		CaseNodes: []int{8, 16, 32}, Sizes: []int{4, 8, 16, 32, 64, 128, 256, 512},
	}
}

// setAside keeps the earlier files with these names, and writes the recipe of the new ones under the first name.
func (o Options) setAside(out io.Writer, names ...string) error {
	if err := trial.SetAside(out, o.Folder, names...); err != nil {
		return err
	}
	return settings.WriteRecipe(filepath.Join(o.Folder, names[0]), fmt.Sprintf("settings, with defaults: %+v", o))
}

// read returns the options that the user has set.
func read(v settings.Values) Options {
	o := DefaultOptions()
	o.Folder, o.Seed, o.Runs, o.Loss, o.Sizes, o.Speed = v.Figures, v.Seed, v.Repeat, v.Loss, v.Sizes, v.Speed
	return o
}

// trials returns a trial of n nodes for every protocol, under each rule that makes a difference to it.
func (o Options) trials(n int, calm time.Duration) (all []trial.Trial) {
	for _, p := range protocol.All() {
		for _, rule := range trial.Rules(p) {
			t := trial.Trial{Delay: sim.DefaultDelay().Low, Calm: calm, Parameters: catalog.DefaultParameters(p)}
			t.Nodes, t.Seed, t.Timing, t.Freshness = n, o.Seed, o.Timing, rule
			all = append(all, t)
		}
	}
	return all
}

// grid returns the series for the quality of service over n and loss.
func (o Options) grid() (all []*trial.Series) {
	sizes, calm := []int{8, 32, 128}, 5*time.Minute
	if o.small {
		sizes, calm = sizes[:1], time.Minute
	}
	for _, t := range o.trials(0, calm) {
		for _, t.Nodes = range sizes {
			for _, t.Loss = range []float64{0, 0.01, 0.1, 0.3} {
				s := &trial.Series{Trial: t, Runs: min(o.Runs, 5)}
				if t.Nodes > 100 {
					s.Runs, s.Calm = min(o.Runs, 2), 2*time.Minute
				}
				all = append(all, s)
			}
		}
	}
	return all
}

// frontier returns the series for detection against wrong suspicions. They have different T_fail,
// from 1.4 to 20 gossip intervals.
func (o Options) frontier() (all []*trial.Series) {
	nodes, calm := 32, 5*time.Minute
	if o.small {
		nodes, calm = 8, time.Minute
	}
	for _, t := range o.trials(nodes, calm) {
		for _, rounds := range []float64{1.4, 2, 2.5, 10. / 3, 4.5, 6, 8, 10, 14, 20} {
			t.Loss = o.Loss
			t.Timing.Fail = time.Duration(rounds * float64(o.Timing.Gossip)).Round(100 * time.Millisecond)
			if t.Timing.Fail > o.Timing.Heartbeat {
				all = append(all, &trial.Series{Trial: t, Runs: min(o.Runs, 3)})
			}
		}
	}
	return all
}

// sizes returns the series for detection time and traffic over n, without loss.
func (o Options) sizes() (all []*trial.Series) {
	for _, t := range o.trials(0, 10*o.Timing.Gossip) {
		for _, t.Nodes = range o.Sizes {
			s := &trial.Series{Trial: t, Runs: o.Runs}
			switch {
			case t.Nodes > 1024:
				s.Runs, s.Calm = 1, 0
			case t.Nodes > 256:
				s.Runs = min(s.Runs, 2)
			case t.Nodes > 128:
				s.Runs = min(s.Runs, 3)
			case t.Nodes > 64:
				s.Runs = min(s.Runs, 5)
			}
			all = append(all, s)
		}
	}
	return all
}
