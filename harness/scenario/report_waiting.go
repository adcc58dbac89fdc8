package scenario

import (
	"fmt"
	"slices"
	"strings"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
)

// Up to these sizes, a run reports each change of the suspicions about a node that is down.
const (
	mostToFollow     = 16 // nodes
	mostDownToFollow = 3
)

// explain tells what the run waits for, and who suspects the nodes that are down and have no verdict. With
// [Options.Explain] it leaves out detail, and a small cluster gets a line for each change of the suspicions.
func (r *run) explain(what, detail string) {
	if what == briefWait {
		return
	}
	if r.options.Explain {
		detail = ""
	}
	_, unheard := r.options.Progress.(Events)
	if what == returnWait && !unheard && r.explainReturn() {
		return
	}
	down := without(r.cluster.Nodes(), func(n string) bool { return r.nodes[n].up || r.dead[n] })
	if !unheard && r.monitorUp && len(down) > 0 {
		opinions := r.opinions()
		switch by, not := opinions(down[0]); {
		case len(by)+len(not) == 0: // the opinions cannot be read
		case r.follows() && len(down) <= mostDownToFollow:
			for _, node := range down {
				by, not = opinions(node)
				r.sayChange(node, explanation(node, by, not))
			}
			return
		default:
			detail = fmt.Sprintf("%s; %d of %d suspect %s", detail, len(by), len(by)+len(not), down[0])
		}
	}
	r.options.Progress.Waiting(r.elapsed(), what, strings.TrimPrefix(detail, "; "))
}

// follows reports whether the run prints a line for each change of what the nodes believe.
func (r *run) follows() bool {
	return r.options.Explain && r.again == nil && len(r.cluster.Nodes()) <= mostToFollow
}

// sayChange says who suspects a node, unless that has not changed. The first time, it also gives the reason.
func (r *run) sayChange(node, text string) {
	if text == r.nodes[node].explained {
		return
	}
	_, foreign := r.options.Backend.(harness.Foreign)
	if !foreign && !slices.ContainsFunc(r.cluster.Nodes(), func(n string) bool { return r.nodes[n].explained != "" }) {
		r.say("the rule: nodes suspect a peer %s", reason(r.spec))
	}
	r.nodes[node].explained = text
	r.say("%s", text)
}

// reason returns why the observers of a cluster suspect a node.
func reason(p harness.ClusterSpec) string {
	switch {
	case p.Protocol.Decides() && !strings.Contains(p.Protocol.Suspects, "{"):
		return p.Protocol.Suspects
	case p.Protocol.Decides():
		return "by the rule of " + p.Protocol.Family()
	case p.Alone:
		return "that has not answered for " + seconds(p.Timing.Fail/2)
	case p.Detector.Rule == detector.Phi:
		return "that is silent for longer than usual"
	case p.Protocol.Style() == protocol.SequenceCheck:
		return "that misses its turn or is silent for " + seconds(p.Timing.Fail)
	}
	return "after " + seconds(p.Timing.Fail) + " without a sign of life"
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
