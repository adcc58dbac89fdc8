package advise

import (
	"context"
	"fmt"

	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

// rackSize returns the number of nodes in the largest rack.
func (c Conditions) rackSize() int { return (c.Nodes + c.Racks - 1) / c.Racks }

// loseRack simulates that the largest rack loses power. It returns nil if the user has named no racks.
func (q requirements) loseRack(ctx context.Context, screen *terminal.Screen, c Candidate) (*prediction, error) {
	if q.Racks == 0 {
		return nil, nil
	}
	s := q.series(c, q.Loss, 3, 0)
	s.Deaths, s.Rack, s.Power = q.rackSize(), true, true
	all, err := predict(ctx, screen, "loss of a rack", []*trial.Series{s})
	if err != nil {
		return nil, err
	}
	return &all[0], nil
}

// aboutRacks says what the verdicts on a lost rack depend on, and whether a quorum would stop them.
func (q requirements) aboutRacks(c Candidate) string {
	if q.Racks == 0 {
		return ""
	}
	left, quorum := q.Nodes-q.rackSize(), q.Nodes/2+1
	text := fmt.Sprintf("If a rack loses power, %d of the %d nodes are left. ", left, q.Nodes)
	switch {
	case !c.alone():
		return text + "The monitor must not be in that rack. Only nodes that vote have a Quorum.\n"
	case !c.cluster().NodesVote():
		return text + "Only nodes that vote have a Quorum, and these do not.\n"
	case 2*left < q.Nodes:
		text += fmt.Sprintf("They have no majority, so they wait for %s first. ", brief(c.MajorityWait()))
	}
	text += fmt.Sprintf("A Quorum of %d, with which a smaller group of nodes declares nobody failed, would ", quorum)
	if left < quorum {
		return text + "stop the verdicts on that rack. These settings have no Quorum.\n"
	}
	return text + "not stop the verdicts on that rack.\n"
}
