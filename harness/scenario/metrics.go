package scenario

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness/history"
	"gossiprpc/internal/gossip"
)

// recordRunning tells the history which nodes run from now on. It skips the other processes.
func (r *run) recordRunning(names []string, running bool) {
	for _, name := range names {
		n := r.nodes[name]
		if n == nil {
			continue
		}
		if running && !n.ended {
			r.watcher.Tolerate(r.cluster.Address(name), r.detectionBound(len(names)))
		}
		r.watcher.Runs(r.cluster.Address(name), running)
	}
}

// record adds a sample of the monitor's verdicts to the history. It reads the suspect matrix too, twice in a
// heartbeat interval and with each new verdict. A jury records its views itself.
func (r *run) record(ctx context.Context, live, dead []gossip.Address) {
	r.watcher.SawVerdicts(live, dead)
	if now := r.cluster.Now(); now.Sub(r.lastMatrix) >= r.spec.Timing.Heartbeat/2 || len(r.set(dead)) > len(r.dead) {
		r.lastMatrix = now
		r.noteUnmeasured(r.watcher.LookAtMatrix(ctx))
	}
}

// noteUnmeasured logs why something could not be measured. That does not change the run's verdict.
func (r *run) noteUnmeasured(err error) {
	if err != nil {
		r.folder.log(r.elapsed(), "not measured: "+err.Error())
	}
}

// thenBeginRates begins the time for rates after the nodes have joined or settled, unless err says that they have
// not. Nodes that join later do not begin it again.
func (r *run) thenBeginRates(err error) error {
	if err == nil && !r.calmed && !r.mark.exists {
		r.watcher.BeginCalm(r.ctx)
	}
	return err
}

func (r *run) calm(args []string) error {
	r.calmed = true
	r.folder.event(r.elapsed(), "calm", nil)
	r.watcher.BeginCalm(r.ctx)
	defer r.watcher.EndCalm(r.ctx)
	return r.sleep(args)
}

// history returns what has happened so far. It also works when the run's context has ended.
func (r *run) history() history.History {
	if r.cluster == nil {
		return history.History{}
	}
	h, err := r.watcher.History(context.WithoutCancel(r.ctx))
	r.noteUnmeasured(err)
	if len(r.cases) > 0 {
		last := r.cases[len(r.cases)-1]
		reported := time.Duration(last.Printed * float64(time.Second))
		h.Reported, h.ReportedMessages, h.ReportedFalseFailures = &reported, last.Messages, last.FalseFailures
	}
	return h
}

var errUnmeasured = errors.New("observers-wrong: nothing was measured, want some time with two running nodes " +
	"before this line, and at most 64 real nodes with a monitor")

func (r *run) expectObserversWrong(args []string) error {
	want := strings.Join(args, "")
	least, most, err := percentages(want)
	if err != nil {
		return fmt.Errorf("observers-wrong: %w", err)
	}
	switch got := history.ObserversWrong(r.history()); {
	case math.IsNaN(got):
		return errUnmeasured
	case got < least || got > most:
		return unmetf("observers wrong: expected %g to %g %% of the time, got %s %%", least, most, history.Format(got))
	}
	return nil
}

// percentages reads an upper limit such as 5%, or a range such as 70%..80%.
func percentages(text string) (least, most float64, err error) {
	first, last, isRange := strings.Cut(text, "..")
	if !isRange {
		first, last = "0", text
	}
	last, percent := strings.CutSuffix(last, "%")
	if least, err = strconv.ParseFloat(strings.TrimSuffix(first, "%"), 64); err == nil {
		most, err = strconv.ParseFloat(last, 64)
	}
	if err != nil || !percent || !(0 <= least && least <= most && most <= 100) {
		return 0, 0, fmt.Errorf("%q: want a percentage up to 100%%, such as 5%%, or a range such as 70%%..80%%", text)
	}
	return least, most, nil
}
