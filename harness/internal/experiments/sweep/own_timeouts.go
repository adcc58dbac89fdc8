package sweep

import (
	"slices"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/harness/internal/detectors"
)

// aboutOwnTimeouts returns a sentence if T_fail varies, but is not the timeout of a point's nodes.
func (p *Point) aboutOwnTimeouts() string {
	c, d := p.rehearsal.Cluster, p.values.Choice
	switch {
	case p.row.Axes["fail"] == "" || p.row.Axes["fail"] == "profile":
	case d.Runs == detectors.Folder:
		return "The timeouts of " + d.Label() + " follow its parameters, not T_fail."
	case d.Runs == detectors.Memberlist:
		return "The timeouts of memberlist follow the heartbeat interval, not T_fail."
	case catalog.StyleOf(c.Protocol) == catalog.SWIM:
		return "The timeouts of " + c.Protocol.Name + " follow the heartbeat interval, and T_fail sets how often its " +
			"nodes call a failed one again."
	case c.Detector.Rule == detector.Phi:
		return "Under phi, the nodes learn their timeouts, and T_fail sets their first guess and their upper limit."
	}
	return ""
}

// nameFailAxis keeps the axis of T_fail from calling it a timeout, if it is none in some row.
func (s *Sweep) nameFailAxis() {
	own := slices.ContainsFunc(s.Points, func(p *Point) bool { return p.aboutOwnTimeouts() != "" })
	for i, a := range s.axes {
		if own && a.name == "fail" && (a.setting || a.inCluster) {
			s.axes[i].words = "T_fail"
		}
	}
}
