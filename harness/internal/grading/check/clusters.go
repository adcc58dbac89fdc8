package check

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strings"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/scenario"
)

// ClusterSize is the number of nodes in the clusters of step 7.
const ClusterSize = 8

// clusters is step 7. It runs the three test cases with a cluster of the program alone, and with one that
// has as many nodes of this project.
func (c *runningCheck) clusters(ctx context.Context) error {
	for _, mix := range []string{usernode.All, usernode.Half} {
		for _, name := range []string{"single", "simultaneous", "revive"} {
			if err := c.cluster(ctx, mix, name); err != nil {
				return err
			}
		}
	}
	return nil
}

// cluster runs a test case. If the machine is too busy for a clear result, it runs the case again with
// longer intervals, up to the original's.
func (c *runningCheck) cluster(ctx context.Context, mix, name string) error {
	text, err := scenario.Scenarios.ReadFile(path.Join("scenarios", name+".txt"))
	if err != nil {
		return err
	}
	mark := newMark()
	o, err := c.scenario(mix, mark)
	if err != nil {
		return err
	}
	which := map[string]string{usernode.All: "all of them yours", usernode.Half: "half of them yours"}[mix]
	for try := 1; ; try, o.Speed = try+1, max(min(1, o.Speed), o.Speed/2) {
		if c.options.Doing != nil {
			c.options.Doing(fmt.Sprintf("%s, %d nodes, %s", name, ClusterSize, which))
		}
		outcome, err := scenario.Run(ctx, o, name+".txt", text)
		if err := errors.Join(err, endStrays(mark)); err != nil {
			return err
		}
		reasons := strings.Join(outcome.Reasons, "\n")
		switch {
		case outcome.Verdict == harness.Pass:
			return nil
		case outcome.Verdict == harness.Fail:
			return failure{Explanation{
				Expected: fmt.Sprintf("the test case %q passes with %d nodes, %s", name, ClusterSize, which), Came: reasons,
				Hint: "Open the run: the web UI shows who suspected whom, and why the monitor decided so.", Run: outcome.Folder,
			}}
		case try == 3 || c.options.KeepSpeed || ctx.Err() != nil:
			return errors.Join(ctx.Err(), fmt.Errorf("the test case %q has no clear result: %s", name, reasons))
		}
	}
}

// scenario returns the options for a cluster with nodes of the program, which get a mark for [endStrays].
func (c *runningCheck) scenario(mix, mark string) (o scenario.Options, err error) {
	nodes, err := usernode.New(noInput+"export "+marker+mark+"\n"+c.options.Command, mix)
	if err != nil {
		return o, err
	}
	o = scenario.DefaultOptions()
	o.Backend, o.Protocol, o.Nodes = &local.Backend{Own: nodes}, c.params.Protocol.Name, ClusterSize
	o.Speed = float64(protocol.DefaultTiming().Gossip) / float64(c.params.Timing.Gossip)
	o.Begin, o.Runs, o.Seed = scenario.JustJoined, c.options.Folder, c.options.Seed
	return o, nil
}
