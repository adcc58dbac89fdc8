package process

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/internal/adapters"
	"gossiprpc/gossipnode/internal/voting"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// Votes says whether the nodes of a gossip protocol vote on failures.
type Votes uint8

// The values of [Votes].
const (
	NoVotes Votes = iota
	VotesInRounds
	VotesQuietly // the library
)

// votes resolves the stored fields Agree and Quiet.
func (c Config) votes() Votes {
	switch {
	case c.Quiet:
		return VotesQuietly
	case c.Agree:
		return VotesInRounds
	}
	return NoVotes
}

// Node is the protocol state of a node, with the strategy that its settings select.
type Node struct {
	*protocol.Node
	// Voter is nil unless the node votes, and Library unless it does so quietly. Plugin is nil unless the node
	// runs a plug-in detector.
	Voter   *voting.Voter
	Library *voting.Quiet
	Plugin  *adapters.Plugin
	// judge is nil if the node leaves verdicts to the monitor.
	judge judge
}

// judge is a strategy that gives its own verdicts.
type judge interface {
	protocol.Strategy
	Verdicts() agreement.Verdicts
	Revision() (uint64, bool)
	Failures() agreement.Failures
}

// NewNode is like [protocol.NewWithWall], for any detector. It is the one place that chooses a strategy. Protocols with
// their own verdicts ignore votes.
func NewNode(c catalog.Config, votes Votes, now, wall time.Time) (*Node, error) {
	agree := votes != NoVotes && !c.Protocol.Decides()
	if err := cmp.Or(c.Shared().CheckAgree(agree), c.Shared().Validate(), c.Validate()); err != nil {
		return nil, err
	}
	if !agree && !c.Protocol.Decides() {
		port, err := protocol.NewWithWall(c.Config, now, wall)
		return &Node{Node: port}, err
	}
	n, core := &Node{}, protocol.NewCore(c.Config, now, wall)
	var err error
	switch style := catalog.StyleOf(c.Protocol); {
	case style == catalog.Guest:
		n.Plugin = adapters.NewPlugin(core, c, now)
		n.judge = n.Plugin
	case style == catalog.SWIM:
		n.judge, err = adapters.NewSWIM(core, c, now)
	case style == catalog.Library:
		err = errors.New("protocol library: want the settings of Config.Resolved")
	case votes == VotesQuietly:
		n.Library = voting.NewQuiet(core, c, now, wall)
		n.Voter, n.judge = n.Library.Voter, n.Library
	default:
		n.Voter = voting.New(core, c, now)
		n.judge = n.Voter
	}
	if err != nil {
		return nil, err
	}
	n.Node = core.Node(n.judge)
	return n, nil
}

// Verdicts returns the node's view of all members. It returns false if the node does not decide by itself.
func (n *Node) Verdicts() (agreement.Verdicts, bool) {
	if n.judge == nil {
		return agreement.Verdicts{}, false
	}
	return n.judge.Verdicts(), true
}

// StatusRevision returns a number that rises whenever a member or a status in [Node.Verdicts] changes. It returns false
// if they may also change with time alone.
func (n *Node) StatusRevision() (uint64, bool) {
	if n.judge == nil {
		return 0, true
	}
	return n.judge.Revision()
}

// Knows reports whether the node knows another node called a. A voter's failed members count too, even if it no longer
// gossips about them.
func (n *Node) Knows(a gossip.Address) bool { return n.Node.Knows(a) || n.Voter.Remembers(a) }

// Reached reports whether the peer a has ever answered a call. It also returns true for a member that the node has
// declared failed and then dropped.
func (n *Node) Reached(a gossip.Address) bool {
	if n.judge == nil || n.Node.Knows(a) {
		return n.Node.Reached(a)
	}
	_, failed := n.judge.Failures()[a]
	return failed
}

// Resolved returns the settings with which the node runs. It expands the protocol "library" to its gossip protocol with
// Agree and Quiet, and with defaults for Stall, Outage and Recover. Other protocols are returned unchanged.
func (c Config) Resolved() Config {
	if spec, _ := catalog.ByName(c.Protocol); catalog.StyleOf(spec) == catalog.Library {
		given := catalog.Parameters{Protocol: spec, Timing: c.Timing, Stall: c.Stall, Outage: c.Outage, Quorum: c.Quorum}
		c.Outage, c.Stall = given.Timeouts()
		c.Protocol, c.Agree, c.Quiet = catalog.LibrarySchedule.Name, true, true
		c.Recover = cmp.Or(c.Recover, c.Timing.Fail)
	}
	return c
}

// detectorName returns the name by which users choose the node's detector. [Config.Resolved] has replaced that of the
// library by the name of its gossip schedule.
func (p *Machine) detectorName() string {
	if p.votes == VotesQuietly {
		return "library"
	}
	return p.node.Protocol().Name
}

// validateWaits checks Stall, Outage and Recover.
func (c Config) validateWaits() error {
	if c.Recover < 0 || c.Recover > 24*time.Hour {
		return fmt.Errorf("recover %v: want 0s to 24h", c.Recover)
	}
	return catalog.Parameters{Timing: c.Timing, Stall: c.Stall, Outage: c.Outage}.CheckTimeouts()
}
