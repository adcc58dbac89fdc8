package scale

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/experiments/figures"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

// sizes splits a list such as "1000" or "8,32,128". It sorts the sizes, and removes duplicates.
func sizes(nodes string) []string {
	all := strings.Split(nodes, ",")
	slices.SortFunc(all, func(a, b string) int { // texts that are no numbers are refused later, as settings
		m, _ := strconv.Atoi(a)
		n, _ := strconv.Atoi(b)
		return cmp.Compare(m, n)
	})
	return slices.Compact(all)
}

// growth returns the part of a report that is drawn.
func (r Report) growth(nodes int) figures.Growth {
	g := figures.Growth{Nodes: nodes, Sent: r.Sent, Death: r.death().Took, Bound: r.death().Bound}
	g.Joined = r.first(func(s Step) bool { return s.Name == joined }).Took
	for _, c := range r.Costs {
		spent := figures.Spent{Cores: c.Cores, Memory: c.Memory}
		switch c.Name {
		case harness.Monitor:
			g.Monitor = spent
		case harness.Provider:
			g.Provider = spent
		case allNodes:
			g.AllNodes = spent
		}
	}
	return g
}

// curve writes what clusters of several sizes have used into folder, as a table and as a figure.
func curve(screen *terminal.Screen, folder, protocol string, calm time.Duration, all []figures.Growth) error {
	name := "scale-" + protocol
	if err := trial.SetAside(screen, folder, name); err != nil {
		return err
	}
	if err := trial.WriteTable(filepath.Join(folder, name+".csv"), growthHead, growthRows(all)); err != nil {
		return err
	}
	note := fmt.Sprintf("One run each on one machine; processor, memory and gossip over %v in which nothing happened.", calm)
	if err := figures.DrawGrowth(folder, name, "What a cluster of "+protocol+" takes", note, all); err != nil {
		return err
	}
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf("\nWritten: %s, .png and .svg.\n", filepath.Join(folder, name+".csv")), 0))
	return nil
}

var growthHead = []string{
	"nodes", "joined_s", "death_s", "bound_s", "sent_bytes_s",
	"nodes_cores", "nodes_bytes", "monitor_cores", "monitor_bytes", "provider_cores", "provider_bytes",
}

func growthRows(all []figures.Growth) (rows [][]string) {
	number := func(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }
	seconds := func(d time.Duration) string { return number(d.Round(time.Millisecond).Seconds()) }
	for _, g := range all {
		row := []string{strconv.Itoa(g.Nodes), seconds(g.Joined), seconds(g.Death), seconds(g.Bound), strconv.FormatFloat(g.Sent, 'f', 0, 64)}
		for _, s := range []figures.Spent{g.AllNodes, g.Monitor, g.Provider} {
			row = append(row, strconv.FormatFloat(s.Cores, 'f', 4, 64), strconv.FormatInt(s.Memory, 10))
		}
		rows = append(rows, row)
	}
	return rows
}

// each runs clusters of several sizes one after the other. A run that fails is counted, and its
// measurements are still drawn. A run that cannot be carried out ends the series.
func each(ctx context.Context, screen *terminal.Screen, all []Options) (grown []figures.Growth, err error) {
	failed, worst := 0, error(unclearResultError{})
	for _, o := range all {
		report, err := o.run(ctx, screen)
		if len(report.Costs) > 0 {
			grown = append(grown, report.growth(o.Nodes))
		}
		if err != nil && !errors.Is(err, ErrFailed) {
			return grown, err
		}
		if err != nil {
			failed++
		}
		if err != nil && report.Doubts == "" {
			worst = ErrFailed
		}
	}
	if failed > 0 {
		return grown, fmt.Errorf("%d of %d runs: %w", failed, len(all), worst)
	}
	return grown, nil
}
