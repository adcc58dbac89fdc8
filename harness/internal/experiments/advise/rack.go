package advise

import (
	"context"
	"fmt"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/trial"
)

// rackSize returns the number of nodes in the largest rack.
func (c Conditions) rackSize() int { return (c.Nodes + c.Racks - 1) / c.Racks }

// loseRack simulates that the largest rack loses power. It returns nil if the user has named no racks.
func (c *contest) loseRack(ctx context.Context, candidate Candidate) (*prediction, error) {
	if c.Racks == 0 {
		return nil, nil
	}
	return c.detail(ctx, "loss of a rack", c.rackRuns(candidate))
}

func (q requirements) rackRuns(c Candidate) *trial.Series {
	s := q.series(c, q.Loss, 3, 0)
	s.Deaths, s.Rack, s.Power = q.rackSize(), true, true
	return s
}

// rackReserve returns the part of the search's budget that the loss of a rack may need. Even one run is long if the
// nodes vote, and those that are left must wait for a majority.
func (q requirements) rackReserve() time.Duration {
	if q.Racks == 0 || !slices.Contains(q.searched(), true) {
		return 0
	}
	budget := q.scaled(detailBudget)
	return max(0, q.plannedCost(q.fit(q.rackRuns(libraryDefaults()), budget))-budget)
}

// aboutRacks says what the verdicts on a lost rack depend on, and whether a quorum would stop them.
func (q requirements) aboutRacks(c Candidate) string {
	if q.Racks == 0 {
		return ""
	}
	left, quorum := q.Nodes-q.rackSize(), q.Nodes/2+1
	text := fmt.Sprintf("If a rack loses power, %d of the %d nodes are left.", left, q.Nodes)
	switch {
	case !c.alone():
		return text + " The monitor must not be in that rack.\n"
	case !c.cluster().NodesVote():
		return text + "\n"
	case 2*left < q.Nodes:
		text += fmt.Sprintf(" They have no majority, so their verdicts wait for %s.", brief(c.MajorityWait()))
	}
	text += " With the setting Quorum, nodes declare others failed only while at least that many can reach each " +
		fmt.Sprintf("other. This advice does not set it. If you set it to a majority, %d, the nodes that are left ", quorum)
	if left < quorum {
		return text + "are too few, and never declare the rack failed.\n" + c.aboutOutage()
	}
	return text + "still declare the rack failed.\n" + c.aboutOutage()
}

// aboutOutage says which Outage the library would need with a quorum, if the candidate's is shorter.
func (c Candidate) aboutOutage() string {
	want := catalog.OrderlyOutage(c.Timing)
	if outage, _ := c.Timeouts(); catalog.StyleOf(c.Protocol) != catalog.Library || outage >= want {
		return ""
	}
	return fmt.Sprintf("A Quorum also needs an Outage of %s, or both sides of a network partition may act at once. "+
		"That slows the detection of any power loss.\n", brief(want))
}
