package compare

import (
	"fmt"
	"path/filepath"
	"strconv"

	"gossiprpc/harness/measure"
	"gossiprpc/harness/measure/figures"
	"gossiprpc/harness/tasks/terminal"
)

// explained says how to read the tables.
func (c contest) explained() string {
	t := c.Timing
	return fmt.Sprintf("Simulated with seeds %d to %d, and %v before the death; 95 %% intervals. "+
		"Protocols: heartbeat %v, gossip %v, T_fail %v. SWIM: a ping a second. Times begin with the death of one node. "+
		"A first suspicion at 0 s was there before. The verdict is the monitor's, or that of the last "+
		"healthy node. False verdicts: as the monitor or one node gives them, about all nodes. Observers wrong: "+
		"share of time for which a node suspects another one that runs. Messages and bytes: from a node to its "+
		"peers, without the answers of HTTP. SWIM's messages count in a short binary form, the others as XML. "+
		"Reports to the monitor do not count.\n",
		c.Seed, c.Seed+uint64(c.Repeat)-1, c.Calm, t.Heartbeat, t.Gossip, t.Fail)
}

// entryHead names the cells of an entry in CSV files.
func entryHead() []string { return []string{"contestant", "verdict_by", "nodes", "loss", "slow"} }

func (e entry) cells() []string {
	return []string{e.name, e.judge(), strconv.Itoa(e.Nodes), measure.Number(e.Loss), measure.Number(e.Slow)}
}

// write writes the means, all runs, and the plot.
func (c contest) write(out *terminal.Screen, byFault [][]entry) error {
	var points []measure.Point
	var contests []figures.Contest
	for _, entries := range byFault {
		drawn := figures.Contest{Title: entries[0].faults()}
		for _, e := range entries {
			cells := append(e.cells(), measure.Number(e.Delay.Seconds()))
			points = append(points, measure.Point{Settings: cells, FirstSeed: e.Seed, Histories: e.Histories})
			drawn.Rivals = append(drawn.Rivals, figures.Rival{Name: e.name + ", " + e.judge(), Histories: e.Histories})
		}
		contests = append(contests, drawn)
	}
	name := fmt.Sprintf("compare-%d", c.Nodes)
	base := filepath.Join(c.Figures, name)
	if err := measure.WritePoints(base, append(entryHead(), "delay_s"), compared, points); err != nil {
		return err
	}
	title := fmt.Sprintf("%d nodes: verdicts by the monitor or by the nodes themselves, the fastest first", c.Nodes)
	note := fmt.Sprintf("%d simulated runs a point from seed %d, 95 %% intervals; heartbeat %v, gossip %v, T_fail %v; "+
		"SWIM: a ping a second", c.Repeat, c.Seed, c.Timing.Heartbeat, c.Timing.Gossip, c.Timing.Fail)
	if err := figures.DrawContests(c.Figures, name, title, note, contests); err != nil {
		return err
	}
	fmt.Fprintf(out, "\nfigure and tables: %s.png, .svg, .csv and -runs.csv\n", base)
	return nil
}
