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
	for _, node := range withdrawn[:min(3, len(withdrawn))] {
		reasons = append(reasons, fmt.Sprintf("%s withdrew a verdict about %s while that node was down",
			c.setup.judge(), node))
	}
	return reasons
}
