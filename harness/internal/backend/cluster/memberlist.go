package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"os"

	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/internal/gossip"
)

// memberlistFaultOrder is a message to a member of hashicorp/memberlist, with the current network faults and the peers
// to join. If the ground cannot inject the faults, the member's transport does: see harness/internal/experiments/memberlist/contest.
type memberlistFaultOrder struct {
	Loss float64          `json:"loss"`
	To   []gossip.Address `json:"to"`
	From []gossip.Address `json:"from"`
	Join []gossip.Address `json:"join"`
}

// mostJoined is how many others a member calls to join. If all call only one, at the same time, some may not hear
// of each other for half a minute.
const mostJoined = 8

// tell sends an [memberlistFaultOrder] to each running member of memberlist in ps. A joining member gets the first
// reachable peers.
func (c *Cluster) tell(join bool, ps []*process) error {
	for _, p := range only(ps, func(p *process) bool { return p.Kind == Member && !p.down }) {
		o := memberlistFaultOrder{Loss: c.faults.Loss}
		for _, other := range c.nodes {
			to, from := c.faults.Share(p.Role, other.Role) == 1, c.faults.Share(other.Role, p.Role) == 1
			if to {
				o.To = append(o.To, other.address())
			}
			if from {
				o.From = append(o.From, other.address())
			}
			if join && !to && !from && other != p && awake(other) && len(o.Join) < mostJoined {
				o.Join = append(o.Join, other.address())
			}
		}
		if c.dropsPackets() {
			o = memberlistFaultOrder{Join: o.Join}
		}
		if err := json.NewEncoder(p.last.In).Encode(o); err != nil {
			return fmt.Errorf("tell %s about the network: %w", p.Name, err)
		}
	}
	return nil
}

const memberFile = "memberlist"

// memberProgram returns the path of a member's program in its place.
func (c *Cluster) memberProgram(p *process) string {
	if c.installed[p.Place] {
		return p.Place.Path(memberFile)
	}
	return c.spec.Member
}

// installMember copies the program to a member's place, unless it is there.
func (c *Cluster) installMember(ctx context.Context, p *process) error {
	if _, here := p.Place.(*place.Here); p.Kind != Member || here || c.installed[p.Place] {
		return nil
	}
	program, err := os.ReadFile(c.spec.Member)
	if err == nil {
		err = p.Place.Write(ctx, memberFile, program, 0o700)
	}
	c.installed[p.Place] = err == nil
	return err
}
