package replay

import (
	"cmp"
	"fmt"
	"time"

	"gossiprpc/internal/viewer"
)

const dissentHeading = "\nthe monitor withdraws a verdict only once it learns of a newer heartbeat than it knew then:\n"

// noteDissent explains why the monitor's verdict stands while an observer does not suspect the node. It looks at the
// observer's heartbeats and not at its reports, because a report that withdraws a verdict precedes the withdrawal.
func (c *failureEvidence) noteDissent(at time.Duration, e viewer.Event) {
	dissents := func(by int) bool {
		return by != c.node && c.monitor.Eligible[by] && !c.monitor.Cells[viewer.Pair{By: by, Of: c.node}]
	}
	switch e := e.(type) {
	case viewer.Cell, viewer.Row, viewer.Voice, viewer.Gone, viewer.Start:
		c.monitor.Put(at, e)
	case viewer.Verdict:
		if c.monitor.Put(at, e); e.Node != c.node {
			return
		}
		for by, o := range c.observers {
			o.explained = dissents(by) // an observer that did not block the verdict has no opinion
		}
	case viewer.Beat:
		o := c.observer(e.Node)
		if o.explained || !dissents(e.Node) || !c.monitor.Failed[c.node].Failed || len(c.verdicts) == 0 {
			return
		}
		v := c.verdicts[len(c.verdicts)-1]
		o.explained, v.dissent = true, cmp.Or(v.dissent, dissentHeading)
		v.dissent += fmt.Sprintf("  at %s the verdict stood, although %s reported no suspicion\n", seconds(at),
			c.nodes[e.Node].Name)
	}
}
