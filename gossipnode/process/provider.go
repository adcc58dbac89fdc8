package process

import (
	"fmt"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// provider is the state of the node's calls to the provider. The node retries joining with growing
// delays, and fetches the list with one call at a time.
type provider struct {
	waits machine.Waits
	// retryAt is when to retry joining, or zero if no retry is due.
	retryAt time.Time
	// asked is set once the node has tried to join.
	asked bool
	// listing is set while a request for the member list is pending.
	listing bool
	away    bool
	// number is the wire number of the node's protocol.
	number int32
	// aloneSince is when the lists began to name this node and no other. It is zero if the last list was another one.
	// alone is set once such lists have come for T_fail.
	aloneSince time.Time
	alone      bool
}

// noteList records whether the provider lists this node alone. The first such list is not enough, because running nodes
// take up to T_fail to register with a provider that has restarted.
func (p *Machine) noteList(list []gossip.Address) {
	s := &p.provider
	switch {
	case len(list) != 1 || list[0] != p.config.Self:
		s.aloneSince, s.alone = time.Time{}, false
	case s.aloneSince.IsZero():
		s.aloneSince = p.now
	default:
		s.alone = p.now.Sub(s.aloneSince) >= p.config.Timing.Fail
	}
}

// join asks the provider to admit the node.
func (p *Machine) join() {
	if p.config.Protocol != "" {
		p.admitItself()
		return
	}
	p.provider.asked = true
	p.call(toJoin, p.config.Provider, machine.Join{Node: p.config.Self})
}

// list fetches the provider's list, unless a fetch is already under way.
func (p *Machine) list() {
	if p.config.Protocol != "" {
		p.pending = append(p.pending, protocol.Members{List: p.ownList(), Monitored: p.config.Monitor != ""})
		return
	}
	if !p.provider.listing {
		p.provider.listing = true
		p.call(toList, p.config.Provider, machine.Members{})
	}
}

// provided handles the outcome of a call to the provider.
func (p *Machine) provided(kind callKind, e machine.Ended) {
	p.noticeProvider(e.Error)
	switch kind {
	case toJoin:
		p.joinEnded(e)
	case toRejoin:
		p.rejoinEnded(e)
	case toList:
		p.provider.listing = false
		if e.Error == nil {
			p.noteList(e.Answer.Addresses)
			p.feed(protocol.Members{List: e.Answer.Addresses, Monitored: true})
		}
	}
}

// joinEnded handles the provider's answer to join. A failed call is retried. An unknown protocol ends
// the process.
func (p *Machine) joinEnded(e machine.Ended) {
	if e.Error != nil {
		p.provider.retryAt = p.now.Add(p.provider.waits.Next(p.jitter))
		return
	}
	spec, err := catalog.ByNumber(e.Answer.Protocol)
	if err != nil {
		p.emit(machine.Exit{Error: fmt.Sprintf("provider %s: %v", p.config.Provider, err)})
		return
	}
	p.provider.number = int32(spec.Number)
	p.joined(spec)
}

// rejoinEnded handles the answer of a provider that had forgotten the node. The node keeps its
// protocol, even if the provider has another one now.
func (p *Machine) rejoinEnded(e machine.Ended) {
	switch {
	case e.Error != nil:
	case int32(e.Answer.Protocol) != p.provider.number:
		p.log(machine.Warn, "the provider now has another protocol; the node keeps its own until it is restarted",
			field("node", p.config.Self), field("own", protocolName(gossip.ProtocolNumber(p.provider.number))),
			field("provider", protocolName(e.Answer.Protocol)))
	default:
		p.log(machine.Warn, "registered again: the provider had forgotten the node", field("node", p.config.Self))
	}
}

// protocolName returns the name of a protocol, or its number if this program does not have it.
func protocolName(n gossip.ProtocolNumber) string {
	if spec, err := catalog.ByNumber(n); err == nil {
		return spec.Name
	}
	return fmt.Sprint(int(n))
}

// noticeProvider logs once when the provider stops answering, and once when it answers again.
func (p *Machine) noticeProvider(err *machine.CallError) {
	switch was := p.provider.away; {
	case err != nil && !was:
		if p.node == nil {
			p.say("waits for the provider at %s", p.config.Provider)
		}
		p.log(machine.Warn, "the provider does not answer, trying again",
			field("node", p.config.Self), field("provider", p.config.Provider), field("err", err.Text))
	case err == nil && was:
		p.log(machine.Warn, "the provider answers again",
			field("node", p.config.Self), field("provider", p.config.Provider))
	}
	p.provider.away = err != nil
}
