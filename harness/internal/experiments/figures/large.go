package figures

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

// mostWarmRounds is how many rounds a large cluster may take to settle. With more rounds a run
// would take hours.
const mostWarmRounds = 100

// large returns one run for each protocol and rule at n nodes, the shortest first.
func (o Options) large(n int) (all []*trial.Series) {
	for _, t := range o.trials(n, 0) {
		rounds := 7
		if t.Freshness == protocol.Emission && t.Protocol.Hearsay(true) {
			rounds = t.Protocol.SpreadRounds(n) + 4
		}
		if t.Warm = time.Duration(rounds) * t.Timing.Gossip; rounds <= mostWarmRounds {
			all = append(all, &trial.Series{Trial: t, Runs: 1})
		}
	}
	slices.SortStableFunc(all, func(a, b *trial.Series) int { return cmp.Compare(a.Warm, b.Warm) })
	return all
}

// measureLarge measures detection at the options' sizes, one run after the other. At 4096 nodes this takes half
// an hour, so it writes large.csv after each run.
func (o Options) measureLarge(ctx context.Context, screen *terminal.Screen) error {
	if err := o.setAside(screen, "large"); err != nil {
		return err
	}
	var done []*trial.Series
	for _, n := range o.Sizes {
		for _, s := range o.large(n) {
			began, what := time.Now(), fmt.Sprintf("%s, %v, %d nodes", s.Protocol.Name, s.Freshness, n)
			if err := trial.Work(ctx, screen, what, trial.Jobs(s)); err != nil {
				return err
			}
			done = append(done, s)
			if err := writeSeries(o.Folder, "large", largeColumns, done); err != nil {
				return err
			}
			fmt.Fprintf(screen, "%s: %s after the kill, %v\n", what, s.Mean(history.Verdict),
				time.Since(began).Round(time.Second))
		}
	}
	return nil
}

// largeRun is a line of large.csv.
type largeRun struct {
	protocol  string
	freshness protocol.Freshness
	nodes     int
	verdict   float64 // seconds
}

// readLarge returns the runs that [LargeTask] has written into a folder, if any. They take too long to be measured
// each time.
func readLarge(folder string) (all []largeRun, err error) {
	text, err := os.ReadFile(filepath.Join(folder, "large.csv"))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	lines, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("large.csv: %w", err)
	}
	if len(lines) == 0 || len(lines[0]) != len(largeColumns) {
		return nil, errors.New("large.csv: want the columns that figures:large writes")
	}
	for _, fields := range lines[1:] {
		rule, errRule := protocol.ParseFreshness(fields[1])
		n, errNodes := strconv.Atoi(fields[2])
		if err := cmp.Or(errRule, errNodes); err != nil {
			return nil, fmt.Errorf("large.csv: %w", err)
		}
		if verdict, err := strconv.ParseFloat(fields[10], 64); err == nil { // else not found within the limit
			all = append(all, largeRun{fields[0], rule, n, verdict})
		}
	}
	return all, nil
}
