package scenario

import (
	"fmt"
	"slices"
)

// circumstances returns what the harness knows about a failed run that may explain the failure.
func (c *checkDispatcher) circumstances() (reasons []string) {
	if network, ok := c.cluster.(interface{ CheckDelay() error }); ok {
		if err := network.CheckDelay(); err != nil {
			reasons = append(reasons, err.Error())
		}
	}
	withdrawn := c.timeline.Nodes(func(node string) bool {
		return c.timeline.Withdrawn(node) || slices.Contains(c.cases.lateHeartbeats, node)
	})
	format := "the monitor withdrew a verdict about %s while that node was down"
	if c.setup.spec.Alone() { // a judge that has just returned or joined may never have given the verdict
		format = "the cluster had declared %s failed, but later a node lacked that verdict"
	}
	for _, node := range withdrawn[:min(3, len(withdrawn))] {
		reasons = append(reasons, fmt.Sprintf(format, node))
	}
	return reasons
}
