package cluster

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/contestant"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/internal/gossip"
)

// contestantFolder is the folder of a place in which a contestant runs, apart from the harness's own files.
const contestantFolder = "contestant"

// installContestant copies the contestant's files to a member's place. A restarted member keeps what it has changed.
func (c *Cluster) installContestant(ctx context.Context, p *process) error {
	if p.Kind != Contestant || c.installed[p.Place] {
		return nil
	}
	for name, content := range c.options.Contestant.Files {
		if err := p.Place.Write(ctx, contestantFolder+"/"+name, content, 0o700); err != nil {
			return err
		}
	}
	c.installed[p.Place] = true
	return nil
}

func (c *Cluster) contestantCommand(p *process) place.Command {
	var others []string
	for _, other := range only(c.nodes, func(other *process) bool { return other != p }) {
		others = append(others, other.Host)
	}
	env := append(c.options.Contestant.Environment(),
		"ADDRESS="+p.Host, "NUMBER="+strconv.Itoa(p.Node), "MEMBERS="+strings.Join(others, " "))
	args := []string{"bash", contestant.Script}
	return place.Command{Args: args, Env: env, Dir: contestantFolder, Out: p.log(), Log: p.log()}
}

// opinionLine matches the lines in which a contestant gives an opinion. A port after the address does not count.
var opinionLine = regexp.MustCompile(`(?im)^(up|suspect|down)[ \t]+([^\s:]+)(?::\d+)?[ \t\r]*\n`)

var opinions = map[string]harness.Opinion{"up": harness.Alive, "suspect": harness.Suspected, "down": harness.Failed}

// joinLimit is how long the members of a contestant may take to find each other, unless the cluster's specification
// gives them longer. Tests shorten it.
var joinLimit = live.Patience

// awaitContestants waits until each member of a contestant has reported every other member as "up" at least once. The
// error includes the last output of a member that is still missing a peer.
func (c *Cluster) awaitContestants(ctx context.Context, limit time.Duration) error {
	const every = 250 * time.Millisecond
	waiting, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for _, p := range only(c.nodes, func(p *process) bool { return p.Kind == Contestant }) {
		missing := only(c.nodes, func(other *process) bool { return other != p })
		err := live.PollFor(waiting, p.Name+" to join", limit, every, func() (bool, error) {
			output, err := c.opinions(ctx, p)
			c.readOpinions(p.Kind, string(output), func(about gossip.Address, o harness.Opinion) {
				missing = only(missing, func(other *process) bool { return other.address() != about || !o.Lives() })
			})
			return len(missing) == 0, errors.Join(err, c.Ended())
		})
		if errors.Is(err, context.DeadlineExceeded) && len(missing) > 0 {
			return c.blame(ctx, p, fmt.Errorf("%s has not joined within %v: want the line \"up %s\" about %s, "+
				"which must not stay in a buffer", p.Name, limit, missing[0].Host, missing[0].Name))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
