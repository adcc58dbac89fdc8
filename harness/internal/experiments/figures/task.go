package figures

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

// Make measures everything, writes tables and plots into the options' folder, and
// reports progress to out.
func Make(ctx context.Context, out io.Writer, s Options) error {
	large, err := readLarge(s.Folder)
	if err != nil {
		return err
	}
	grid, frontier, sizes := s.grid(), s.frontier(), s.sizes()
	screen := terminal.On(out)
	return s.withCases(ctx, screen, trial.Jobs(slices.Concat(grid, frontier, sizes)...), func(whole bool) error {
		err := s.setAside(screen, "quality", "frontier", "detection", "traffic")
		if err == nil {
			err = s.writeTables(screen, grid, frontier, sizes)
		}
		if err != nil || !whole {
			return err
		}
		return s.draw(large, grid, frontier, sizes)
	})
}

// withCases does some jobs together with the three test cases. Then it calls write, and writes the results of
// the cases. If the work ends early, it writes tables of what has finished, and no plots.
func (s Options) withCases(
	ctx context.Context, screen *terminal.Screen, jobs []trial.Job, write func(whole bool) error,
) error {
	began := time.Now()
	scratch, err := s.scratch()
	if err != nil {
		return err
	}
	cases := s.reportCases()
	stopped := trial.Work(ctx, screen, "figures", append(jobs, caseJobs(cases, scratch)...))
	if err := s.setAside(screen, "cases", "cases-partial", "report-times", "report-counts"); err != nil {
		return errors.Join(stopped, err)
	}
	if stopped != nil {
		file := filepath.Join(s.Folder, "cases-partial.csv")
		err := errors.Join(write(false), writeCases(file, cases), os.RemoveAll(scratch))
		fmt.Fprintf(screen, "partial: the tables in %s have the runs that had finished\n", s.Folder)
		return errors.Join(stopped, err)
	}
	if err := errors.Join(write(true), s.writeCases(screen, cases)); err != nil {
		return err
	}
	if !printFailed(screen, cases) {
		err = os.RemoveAll(scratch)
	}
	fmt.Fprintf(screen, "figures in %s, %v\n", s.Folder, time.Since(began).Round(time.Second))
	return err
}

// scratch creates the folder of the figures, and in it one for the runs of scenarios.
func (s Options) scratch() (string, error) {
	if err := os.MkdirAll(s.Folder, 0o755); err != nil {
		return "", err
	}
	return os.MkdirTemp(s.Folder, "runs-")
}

func (s Options) writeCases(out *terminal.Screen, cases []*caseSeries) error {
	if err := writeCases(filepath.Join(s.Folder, "cases.csv"), cases); err != nil {
		return err
	}
	sheets, err := reportSheets(cases, fmt.Sprintf("heartbeat %v, gossip %v, T_fail %v, SPEED=%g, %d runs from seed %d",
		s.Timing.Heartbeat, s.Timing.Gossip, s.Timing.Fail, s.Speed, s.Runs, s.Seed))
	if err != nil {
		return err
	}
	caseTable(out, cases)
	return s.save(sheets)
}

func (s Options) save(sheets []panelGrid) error {
	for _, sheet := range sheets {
		if err := sheet.save(s.Folder); err != nil {
			return err
		}
	}
	return nil
}

func (s Options) writeTables(out *terminal.Screen, grid, frontier, sizes []*trial.Series) error {
	for name, all := range map[string][]*trial.Series{"quality": grid, "frontier": frontier, "detection": sizes} {
		if err := writeSeries(s.Folder, name, qualityColumns, all); err != nil {
			return err
		}
	}
	summary(out, grid)
	return nil
}

func (s Options) draw(large []largeRun, grid, frontier, sizes []*trial.Series) error {
	intervals := fmt.Sprintf("heartbeat %v, gossip %v", s.Timing.Heartbeat, s.Timing.Gossip)
	fail := fmt.Sprintf(", T_fail %v", s.Timing.Fail)
	bars := fmt.Sprintf("bars: 95 %% confidence, or the range of the runs if there are fewer than %d", fewRuns)
	runs := fmt.Sprintf("%s%s; up to %d runs per point from seed %d; %s", intervals, fail, s.Runs, s.Seed, bars)
	if len(large) > 0 {
		runs += "; points without a line: one run each, from large.csv"
	}
	return s.save([]panelGrid{
		detectionSheet(sizes, large, s.Timing, runs),
		trafficSheet(sizes, fmt.Sprintf("steady state; %s; points are shifted sideways to be visible; %s", intervals, bars)),
		frontierSheet(frontier, fmt.Sprintf("%s; %d runs per point from seed %d, each measured for %v; labels: T_fail",
			intervals, frontier[0].Runs, s.Seed, frontier[0].Calm)),
		qualitySheet(grid, fmt.Sprintf("%s%s; %d runs per point from seed %d (2 at 128 nodes); %s",
			intervals, fail, min(s.Runs, 5), s.Seed, bars)),
	})
}

// summary prints the numbers that people look for first.
func summary(out *terminal.Screen, grid []*trial.Series) {
	t := terminal.Table{Columns: terminal.Titled("protocol", "freshness", "nodes", "loss", "detection, s",
		"observers right", "verdicts wrong")}
	for _, s := range grid {
		if (s.Loss == 0 || s.Loss == 0.1) && s.Nodes != 128 && len(s.Histories) > 0 {
			t.Row(s.Protocol.Name, s.Freshness, s.Nodes, s.Loss, s.Mean(history.Verdict), s.Mean(observers.accuracy),
				fmt.Sprintf("%d in %.0f node-hours", s.Count(verdicts.count), s.Sum(verdicts.hours)))
		}
	}
	fmt.Fprintln(out)
	out.Table(t)
}

// caseTable prints the results of cases that began just after joining beside those of cases that
// began at rest.
func caseTable(out *terminal.Screen, cases []*caseSeries) {
	t := terminal.Table{Columns: terminal.Titled("protocol", "freshness", "case", "nodes", "just joined, s",
		"at rest, s", "messages, joined", "messages, at rest")}
	for twins := range slices.Chunk(cases, 2) {
		rest, joined := twins[0], twins[1]
		t.Row(rest.Protocol.Name, rest.Freshness, rest.number, rest.Nodes, trial.Mean(joined.seconds()),
			trial.Mean(rest.seconds()), trial.Mean(joined.messages()), trial.Mean(rest.messages()))
	}
	fmt.Fprintln(out)
	out.Table(t)
}
