package process

import (
	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/machine"
)

// Verdicts returns the node's view of all members. It returns false if the node does not
// decide by itself, or has not joined yet.
func (p *Machine) Verdicts() (agreement.Verdicts, bool) {
	if p.node == nil {
		return agreement.Verdicts{}, false
	}
	return p.node.Verdicts()
}

var verdictKinds = map[agreement.Kind]machine.VerdictKind{
	agreement.Failed: machine.NodeFailed, agreement.Returned: machine.NodeReturned,
	agreement.Left: machine.NodeLeft, agreement.Forgotten: machine.NodeForgotten,
}

// decided logs a change in a member's status, and prints it if it is a verdict. Joins and suspicions are not printed
// here, because sayKnown and sayOpinion already do that.
func (p *Machine) decided(e agreement.Event) {
	line := machine.Log{Level: machine.Info, Text: "verdict", Fields: []machine.Field{
		field("node", p.config.Self), field("kind", e.Kind.String()), field("text", e.String()),
	}}
	if kind, ok := verdictKinds[e.Kind]; ok {
		line.Verdict = &machine.Verdict{Kind: kind, Node: e.Node, By: e.Others, False: e.False}
	}
	if e.GaveUp {
		line.Level = machine.Warn
	}
	p.emit(line)
	if e.IsVerdict() {
		p.say("verdict: %s", e)
	}
}
