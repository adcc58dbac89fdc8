package dashboard

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
)

// view is what the plain page shows.
type view struct {
	Monitor  string
	Error    string // why the monitor did not answer; then the other fields are empty
	Status   wire.Status
	Original bool // the monitor has no getStatus: ages and reasons are not known
	Alive    int
	Failed   int
	TooWide  bool // the matrix is too large to look at
	Results  string
}

// widestMatrix is the largest number of columns that people can still read.
const widestMatrix = 64

func (d *Dashboard) ask(ctx context.Context) view {
	status, original, err := d.readStatus(ctx)
	if err != nil {
		return view{Monitor: d.name, Error: err.Error()}
	}
	v := view{Monitor: d.name, Original: original, Status: status}
	for _, n := range status.Nodes {
		if n.Failed {
			v.Failed++
		} else {
			v.Alive++
		}
	}
	v.TooWide = len(status.Nodes) > widestMatrix
	if v.TooWide {
		v.Status.Matrix = nil
	}
	// A fault means that there are no results yet.
	if text, err := d.monitor.Results(ctx); err == nil {
		v.Results = strings.TrimSpace(strings.ReplaceAll(text, "<br>", "\n"))
	}
	return v
}

// readStatus returns the status of a monitor, and whether the monitor is an original.
func (d *Dashboard) readStatus(ctx context.Context) (s wire.Status, original bool, err error) {
	s, err = d.monitor.Status(ctx)
	if isFault(err) {
		s, err = d.statusOfOriginal(ctx)
		return s, true, err
	}
	return s, false, err
}

// statusOfOriginal puts a status together from the calls that an original monitor answers.
func (d *Dashboard) statusOfOriginal(ctx context.Context) (wire.Status, error) {
	mapping, err := d.monitor.Mapping(ctx)
	if err != nil {
		return wire.Status{}, err
	}
	_, dead, err := d.monitor.AliveDead(ctx)
	if err != nil {
		return wire.Status{}, err
	}
	matrix, err := d.monitor.SuspectMatrix(ctx)
	if err != nil {
		return wire.Status{}, err
	}
	s := wire.Status{Nodes: make([]wire.NodeStatus, len(mapping))}
	for a, i := range mapping {
		if i < 0 || i >= len(mapping) {
			return wire.Status{}, fmt.Errorf("index %d of %s, want 0 to %d", i, a, len(mapping)-1)
		}
		s.Nodes[i] = wire.NodeStatus{Address: a, Failed: slices.Contains(dead, a), HeartbeatAge: -1, Observers: len(mapping) - 1}
	}
	// Nodes may have joined between the answers.
	n := min(len(matrix), len(s.Nodes))
	for i := range n {
		row := gossip.NewBits(len(s.Nodes))
		for j := range min(n, len(matrix[i])) {
			if matrix[i][j] != 1 {
				continue
			}
			row.Add(j)
			if i != j {
				s.Nodes[j].Suspecting++
			}
		}
		s.Matrix = append(s.Matrix, row)
	}
	return s, nil
}

// Cells returns 1 for each node that the observer of row i suspects, and 0 for the others. The template uses it.
func (v view) Cells(i int) []int { return v.Status.Matrix[i].Cells(len(v.Status.Nodes)) }

// Name returns the observer of row i. The template uses it.
func (v view) Name(i int) gossip.Address { return v.Status.Nodes[i].Address }

// Mute reports whether the opinion of row i's observer does not count now. The template uses it.
func (v view) Mute(i int) bool { return !v.Original && !v.Status.Nodes[i].Eligible }

func age(d time.Duration) string {
	if d < 0 {
		return "unknown"
	}
	return seconds(d)
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
