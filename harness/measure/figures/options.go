package figures

import (
	"fmt"
	"io"
	"path/filepath"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/tasks/settings"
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
	if err := measure.SetAside(out, o.Folder, names...); err != nil {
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
