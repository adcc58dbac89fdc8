package core

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
)

const statusEvents = 10

// status prints which nodes are alive, why the others are not, and what a running test case
// waits for.
func (c *Core) status(now time.Time) {
	s := c.Snapshot(now)
	count := map[string]int{}
	var lonely []gossip.Address
	for _, n := range s.Nodes {
		count[verdict(n)]++
		timing := c.Cluster().Timing // a node's first maps precede its handshakes
		hadTime := max(n.StatedAt.Sub(n.Since), time.Duration(n.Heartbeat)*timing.Heartbeat) >= 2*timing.Fail
		if !n.Silent && hadTime && c.hearsNobody(n.Address) {
			lonely = append(lonely, n.Address)
		}
	}
	c.printf("%d nodes: %d alive, %d failed", len(s.Nodes), count["alive"], count["failed"])
	if n := count["missing"]; n > 0 {
		c.printf(", %d missing", n)
	}
	c.printf("\n")
	if s.Deaf != "" {
		c.printf("%s\n", s.Deaf)
	}
	if len(lonely) > 0 {
		c.printf("no gossip: %d of the nodes that report hear no other node: %s\n", len(lonely), few(lonely))
	}
	if groups := c.nodesByProtocol(s.Nodes); len(groups) > 1 {
		c.printf("mixed protocols: %s. A node keeps its protocol until it is restarted\n", strings.Join(groups, "; "))
	}
	if s.Unwritten != "" {
		c.printf("%s\n", s.Unwritten)
	}
	c.printf("%s", c.table(s.Nodes))
	for _, e := range s.Events[max(0, len(s.Events)-statusEvents):] {
		c.printf("%s  %s\n", e.At.Format(time.TimeOnly), e.Text)
	}
	if s.Case == nil {
		c.printf("no test case is running\n")
		return
	}
	c.printf("%s: running for %.1f s; %s\n", s.Case.Case.Title(), s.Now.Sub(s.Case.Began).Seconds(), s.Case.Waiting)
}

// nodesByProtocol returns a text such as "rr on n1, n2" for each protocol that a running node has reported.
func (c *Core) nodesByProtocol(nodes []NodeStatus) (groups []string) {
	running := map[string][]gossip.Address{}
	for _, n := range nodes {
		if reported := c.settings.nodes[n.Address]; reported != nil && !n.Failed {
			if spec, err := catalog.ByNumber(reported.latest.Protocol); err == nil {
				running[spec.Name] = append(running[spec.Name], n.Address)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(running)) {
		groups = append(groups, name+" on "+few(running[name]))
	}
	return groups
}

// hearsNobody reports whether a node has heard of no peer for 2*T_fail, according to its last state map. All times in
// that map come from the node's own clock. Detectors that give their own verdicts are exempt, because they may be
// idle for longer.
func (c *Core) hearsNobody(a gossip.Address) bool {
	cluster, states := c.Cluster(), c.state.States(a)
	spec, _ := catalog.ByName(cluster.Protocol)
	own, ok := states.Get(a)
	return ok && !spec.Decides() && c.state.Hearing().Hears > 1 &&
		!slices.ContainsFunc(states, func(e gossip.EndpointState) bool {
			return e.Address != a && own.Updated.Sub(e.Updated) < 2*cluster.Timing.Fail
		})
}

func (c *Core) table(nodes []NodeStatus) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, n := range nodes {
		text := c.opinions(n)
		if n.Trouble != "" {
			text = n.Trouble + "; " + text
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", n.Address, verdict(n), beat(n), text)
	}
	_ = w.Flush() // a Builder returns no errors
	return text.String()
}

// verdict returns "failed", "missing" or "alive". A missing node is silent, but not declared failed yet.
func verdict(n NodeStatus) string {
	switch {
	case n.Failed:
		return "failed"
	case n.Missing:
		return "missing"
	}
	return "alive"
}

func beat(n NodeStatus) string {
	if n.HeartbeatAt.IsZero() {
		return "no heartbeat yet"
	}
	return fmt.Sprintf("heartbeat %.1f s ago", n.HeartbeatAge.Seconds())
}

// opinions explains a node's verdict.
func (c *Core) opinions(n NodeStatus) string {
	text := fmt.Sprintf("%d of %d observers suspect it", n.Suspecting, n.Observers)
	if n.Observers == 0 {
		text = "no other eligible observer now"
	}
	if !n.Failed && n.Suspecting == 0 && !n.Silent {
		return text
	}
	reason, _ := c.state.Reason(n.Address)
	if n.Suspecting > 0 {
		text += ": " + few(reason.Suspecting)
		if none := n.Observers - n.Opinions; none > 0 {
			text += fmt.Sprintf(", %d without an opinion", none)
		}
	}
	if len(reason.Missing) > 0 {
		text += "; not " + few(reason.Missing)
		if n.Failed {
			text += ", but no state map has shown a newer heartbeat since the verdict"
		}
	}
	if latest, missing := c.state.Latest(n.Address); missing {
		text += "; failed at " + c.wall(latest).In(c.zone).Format(time.TimeOnly) + " at the latest"
	}
	return text
}
