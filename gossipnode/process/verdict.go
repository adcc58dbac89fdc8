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

// decided logs a change in a member's status, and prints it if it is a verdict. Joins and suspicions are not printed
// here, because sayKnown and sayOpinion already do that.
func (p *Machine) decided(e agreement.Event) {
	p.log(machine.Info, "verdict", field("node", p.config.Self), field("kind", e.Kind.String()), field("text", e.String()))
	if e.IsVerdict() {
		p.say("verdict: %s", e)
	}
}
