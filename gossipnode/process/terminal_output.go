package process

import (
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// terminalState holds what the node has printed at its terminal.
type terminalState struct {
	// atPrompt is set while the cursor is at the end of the prompt.
	atPrompt bool
	// known is the number of peers that was printed last, and knownAt is when.
	known   int
	knownAt time.Time

	// noSeed is the clarity of the best reason that the node has printed for not reaching its seed.
	noSeed clarity
	// ownCall is set once the node has printed that a seed leads to itself.
	ownCall bool
	// ignoredSince is when the node began to count as ignored, or zero. ignored is set once it has warned of that.
	ignoredSince time.Time
	ignored      bool
	// noMonitor and noProvider are set once the node has printed that this address belongs to the wrong kind of
	// server.
	noMonitor, noProvider bool
}

// say prints a line for people, if Talk is set.
func (p *Machine) say(format string, args ...any) {
	if !p.config.Talk {
		return
	}
	if p.printed.atPrompt {
		p.printed.atPrompt = false
		format = "\n" + format
	}
	p.print(format+"\n", args...)
}

// sayKnown prints how many other nodes the node knows, if that has changed. It does so at most once
// in a gossip interval, because in a large cluster the number changes with each message.
func (p *Machine) sayKnown() {
	if p.node == nil {
		return
	}
	known := p.node.Known()
	if known == p.printed.known || p.now.Sub(p.printed.knownAt) < p.config.Timing.Gossip {
		return
	}
	joined := ""
	if p.printed.known == 0 {
		joined = "joined: "
	}
	p.printed.known, p.printed.knownAt = known, p.now
	others := "others"
	if known == 1 {
		others = "other"
	}
	p.say("%sknows %d %s", joined, known, others)
}

// saySeed prints, once for each [clarity], that the seed cannot be reached, if no peer has answered a call yet. The node
// goes on trying the seed and the provider's other nodes.
func (p *Machine) saySeed(peer gossip.Address, err *machine.CallError) {
	if peer != p.config.Seed || p.answered || p.printed.noSeed >= clarityOf(err.Text) {
		return
	}
	p.printed.noSeed = clarityOf(err.Text)
	reason := strings.TrimSpace(err.Text[strings.LastIndex(err.Text, ": ")+1:])
	if p.printed.known > 0 { // the node has joined through a peer's call
		p.say("the seed %s cannot be reached (%s)", peer, reason)
		return
	}
	p.say("has not joined yet: the seed %s cannot be reached (%s), trying again", peer, reason)
}

// sayOwnCall prints once that a node without peers has received its own call.
func (p *Machine) sayOwnCall(from gossip.Address) {
	if from == p.config.Self && p.node.Known() == 0 && !p.printed.ownCall {
		p.printed.ownCall = true
		p.say("has not joined yet: a seed leads to this node itself, waiting for others")
	}
}

// warnIfIgnored warns once if a seed has answered the node, but has not called back for T_fail.
func (p *Machine) warnIfIgnored() {
	switch s := &p.printed; {
	case s.ignored || !p.config.WarnIgnored || p.node == nil || p.library.refusal != "":
	case !p.ignored():
		s.ignoredSince = time.Time{}
	case s.ignoredSince.IsZero():
		s.ignoredSince = p.now
	case p.now.Sub(s.ignoredSince) >= p.config.Timing.Fail:
		s.ignored = true
		p.log(machine.Warn, "a seed answers, but does not call back: it must admit this node, and reach it by this name; "+
			"set another name with --advertise", field("node", p.config.Self))
	}
}

// sayOpinion prints which node is suspected or cleared, and why.
func (p *Machine) sayOpinion(e protocol.OpinionChanged) {
	if !p.config.Talk {
		return
	}
	silent := "silent for " + p.config.Timing.Fail.String()
	if p.config.Detector.Rule == detector.Phi {
		silent = "silent for longer than usual"
	}
	switch why := map[protocol.Reason]string{
		protocol.Silent:     silent,
		protocol.MissedSlot: "its message did not arrive in time",
		protocol.Heard:      "heard of again",
		catalog.Unanswered:  "it does not answer pings",
		catalog.Refuted:     "it has answered the suspicion",
	}[e.Reason]; {
	case e.Reason == catalog.Departed, e.Suspected && p.node.Voter.HasLeft(e.Peer): // printed as a verdict instead
	case e.Suspected:
		p.say("suspects %s: %s", e.Peer, why)
	default:
		p.say("clears %s: %s", e.Peer, why)
	}
}
