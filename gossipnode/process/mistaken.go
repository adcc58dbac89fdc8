package process

import (
	"fmt"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// identify detects settings that name a provider as the monitor, or the reverse. A node registers
// and joins by the same method, setMapping. A provider answers with the number of its protocol, a
// monitor with nil, and originals do the same. identify turns a wrong answer into an error, so that
// the call is retried.
func (p *Machine) identify(kind callKind, e machine.Ended) machine.Ended {
	switch number := e.Answer.Protocol; {
	case e.Error != nil:
	case kind == toMonitor && number != 0:
		e.Error = p.mistaken(&p.said.noMonitor, p.config.Monitor, "is a provider, not a monitor: see --monitor")
		p.reports.away = true
	case (kind == toJoin || kind == toRejoin) && number == 0:
		e.Error = p.mistaken(&p.said.noProvider, p.config.Provider, "is a monitor, not a provider: see --provider")
		p.provider.away = true
	}
	return e
}

// mistaken prints and logs once that a setting names the wrong process. It returns the error of the
// call.
func (p *Machine) mistaken(said *bool, a gossip.Address, what string) *machine.CallError {
	text := fmt.Sprintf("%s %s", a, what)
	if !*said {
		*said = true
		p.say("%s", text)
		p.log(machine.Warn, text, field("node", p.config.Self))
	}
	return &machine.CallError{Text: text}
}
