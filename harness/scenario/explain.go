package scenario

import (
	"fmt"
	"slices"
	"strings"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/harness"
)

// explain says who suspects the nodes that are down, and who does not yet. It gives the reason once, and says
// nothing about a node whose observers have not changed their minds.
func (r *run) explain() {
	opinions := r.opinions()
	for _, node := range r.cluster.Nodes() {
		by, not := opinions(node)
		if r.nodes[node].up || len(by)+len(not) == 0 {
			continue
		}
		if text := explanation(node, by, not); text != r.nodes[node].explained {
			if !slices.ContainsFunc(r.cluster.Nodes(), func(n string) bool { return r.nodes[n].explained != "" }) {
				r.say("a node suspects a peer %s", reason(r.spec))
			}
			r.nodes[node].explained = text
			r.say("%s", text)
		}
	}
}

// reason returns why the observers of a cluster suspect a node.
func reason(p harness.ClusterSpec) string {
	switch {
	case p.Protocol.Decides() && !strings.Contains(p.Protocol.Suspects, "{"):
		return p.Protocol.Suspects
	case p.Protocol.Decides():
		return "by the rule of " + p.Protocol.Family()
	case p.Alone:
		return "that has not answered for half of T_fail"
	case p.Detector.Rule == detector.Phi:
		return "that is silent for longer than usual"
	case p.Protocol.Slots:
		return "after a missed message, or no news for T_fail"
	}
	return "after no news of it for T_fail"
}

func explanation(node string, by, not []string) string {
	switch {
	case len(by) == 0:
		return fmt.Sprintf("nobody suspects %s yet", node)
	case len(not) == 0:
		return "all others suspect " + node
	}
	return fmt.Sprintf("%s is suspected by %s, not yet by %s", node, listed(by), listed(not))
}

// listed returns the names of a few nodes, or the number of many.
func listed(nodes []string) string {
	if len(nodes) > 2 {
		return plural(len(nodes), "node")
	}
	return strings.Join(nodes, " ")
}

// remark is like say, for details that an explained run has only in its log.
func (r *run) remark(format string, args ...any) {
	if r.options.Explain {
		r.folder.log(r.elapsed(), fmt.Sprintf(format, args...))
		return
	}
	r.say(format, args...)
}
