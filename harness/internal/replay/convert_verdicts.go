package replay

import (
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/viewer"
)

// readsStatuses reports whether the cluster's verdicts follow from those that its nodes have stored.
func (f *eventConverter) readsStatuses() bool { return f.run.Alone && f.run.Note == retoldWithVerdicts }

// statuses has a node's opinion of a member after each kind of verdict. A member that is forgotten stays failed.
var statuses = map[machine.VerdictKind]harness.Opinion{
	machine.NodeFailed: harness.Failed, machine.NodeReturned: harness.Alive, machine.NodeLeft: harness.Left,
}

// stored reports the verdicts that a process has stored in its record, unless the run has other sources for them.
func (f *eventConverter) stored(at time.Duration, of recording.Header, verdicts []machine.Verdict) {
	if f.run.Note != retoldWithVerdicts {
		return
	}
	for _, v := range verdicts {
		node, failed := f.stream.Node(at, v.Node), v.Kind == machine.NodeFailed
		status, changed := statuses[v.Kind]
		switch {
		case of.Kind == recording.Monitor && v.Kind == machine.NodeForgotten:
			f.stream.Put(at, viewer.Gone{Node: node})
		case of.Kind == recording.Monitor:
			f.stream.Put(at, viewer.Verdict{Node: node, Failed: failed, By: f.stream.Nodes(at, v.By), False: v.False})
		case changed:
			self := f.stream.Node(at, of.Self)
			if v.Kind != machine.NodeLeft {
				f.stream.Put(at, viewer.Decision{Node: self, Of: node, Failed: failed})
			}
			if f.readsStatuses() {
				f.stream.Put(at, viewer.Status{Node: self, Of: node, Status: string(status)})
			}
		}
	}
}
