package rules

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Settings are the settings with which a node's process has run.
type Settings struct {
	Self, Seed              gossip.Address
	Heartbeat, Gossip, Fail time.Duration
	Aligned                 bool
	Phi                     bool // the phi detector replaces the timeout
	Emission                bool // relayed heartbeats count from their estimated emission
	Agree                   bool // the node gives verdicts of its own
}

// Step is one event that a node has handled, and what the node did in response.
type Step struct {
	At   time.Duration // since the start of the run, on the node's monotonic clock
	Wall time.Time     // on the node's wall clock, which numbers the rounds

	Connects bool           // the event is the command connect or a peer's message, which start the rounds
	From     gossip.Address // the sender, if the event is a message
	Message  gossip.Message
	Ended    uint64           // the ID of a call, if the event is its end
	Answered bool             // that call has had an answer
	List     []gossip.Address // not nil if the event is a list from the provider

	Calls       []Call
	Beats       int // heartbeats for the monitor
	Opinions    []Opinion
	Vector      gossip.FaultVector // not nil if the node has reported to the monitor
	Generation  int32              // the node's own
	Counter     int32              // the node's own heartbeat
	SteppedOver bool               // the node has raised both above those of its earlier process
	Wakes       time.Duration      // when the node's next timer is due
}

// Call is a message that a node sends to a peer.
type Call struct {
	ID      uint64 // not 0
	To      gossip.Address
	Message gossip.Message
}

func (s Step) calls(a gossip.Address) bool {
	return slices.ContainsFunc(s.Calls, func(c Call) bool { return c.To == a })
}

// Opinion says that a node has begun or ceased to suspect a peer.
type Opinion struct {
	Peer       gossip.Address
	Suspected  bool
	MissedTurn bool // the reason is the sequence check
}

// Node checks one process of a node, from its start to its end.
type Node struct {
	Settings
	run    *Checker
	checks []nodeRule

	peers     []*peer
	byAddress map[gossip.Address]*peer
	list      []gossip.Address // the provider's latest list
	revived   []*peer          // the suspected peers of which this step has brought a sign of life
	restarted bool             // the node has had an earlier process
	steps     int
	began     time.Duration // time of the first step
	crowded   bool          // the node has known more than mostUncrowded nodes

	underWay map[uint64]call
	ended    call                    // the call that this step has ended
	lagged   bool                    // an answer has been slow
	slow     map[gossip.Address]bool // the peers to which a call has been slow

	counter        int32 // the node's heartbeat after the previous step
	beats, reports intervalCheck
	outbox         unsentReports

	rounds   rounds
	attempt  roundAttempt
	previous *peer // the last round's target, for checkRandomness; nil if it is not known
}

// peer is what a node must know about another node, given the messages that it has received.
type peer struct {
	address               gossip.Address
	generation, heartbeat int32
	heard                 time.Duration // time of the last sign of life, or else when the node learnt the name
	lived                 bool          // there has been a sign of life
	suspected             bool          // by the node's own account

	sentIn   int64 // the round in which its last message arrived; 0: none has
	keptTurn bool  // see checkSequence

	uninformed bool // see checkIntroduction

	// behind is set while a restarted Python node has not passed its old heartbeat count. Only its own messages are
	// signs of life then.
	behind bool
	// unreachable is set if a call to the peer has failed since the peer's last message.
	unreachable bool

	calledUntil time.Duration // T_fail after the node's last call to it
	drawnUntil  time.Duration // T_fail after the last round that had it as its only target
	successor   *peer         // the target of the round after that one
}

// python reports whether the peer may be a Python node, whose generation is a time of day in seconds.
func (p *peer) python() bool { return p.generation < 24*60*60 }

// nodeRule is a rule that applies to a node. Its function returns how much it has examined, and a violation.
type nodeRule struct {
	tally *ruleFindings
	run   func(Step) (int, error)
}

// Node begins the check of a node's process. The processes of one node must come in the order of their starts, and
// the protocol must be one that the package [Defines].
func (c *Checker) Node(s Settings) *Node {
	n := &Node{Settings: s, run: c, byAddress: map[gossip.Address]*peer{}}
	n.underWay, n.slow = map[uint64]call{}, map[gossip.Address]bool{}
	_, n.restarted = c.starts[s.Self]
	c.fewChoices = len(c.names)-1 < int(s.Fail/s.Gossip)+3
	n.apply(targets, n.checkTargets)
	n.apply(randomness, n.checkRandomness)
	n.apply(retries, n.checkRetries)
	n.apply(digest, n.checkDigests)
	n.apply(joining, n.checkHandshake)
	n.apply(joining, n.checkIntroduction)
	n.apply(heartbeat, n.checkHeartbeat)
	n.apply(heartbeat, n.checkCounter)
	n.apply(timeout, n.checkTimeout)
	n.apply(sequence, n.checkSequence)
	n.apply(clearing, n.checkClearing)
	n.apply(reports, n.checkReports)
	n.apply(reports, n.checkReportTimes)
	n.apply(restart, n.checkRestart)
	n.apply(pythonRestart, n.checkDirectAnswer)
	n.apply(pythonRestart, n.checkAsking)
	return n
}

// apply adds a rule to the node's checks, if the rule's assumptions hold.
func (n *Node) apply(r rule, run func(Step) (int, error)) {
	switch t := n.run.tallies[r]; {
	case !n.run.has(r):
	case n.Agree && r != restart:
		t.Skipped = "nodes that decide by themselves follow further rules"
	case n.Phi && r == timeout:
		t.Skipped = "the phi detector has no fixed timeout"
	case n.Emission && (r == timeout || r == clearing):
		t.Skipped = "with freshness emission, nodes estimate the age of a heartbeat"
	default:
		t.applied = true
		n.checks = append(n.checks, nodeRule{t, run})
	}
}

// forgetAfter is when a node may first forget a silent peer. The check of a process ends then.
const forgetAfter = 24 * time.Hour

// mostUncrowded is the number of nodes above which a node saves on reports and retries.
const mostUncrowded = 64

// Step checks the node's next step.
func (n *Node) Step(s Step) {
	if n.steps++; n.steps == 1 {
		n.began, n.beats.last, n.reports.last = s.At, s.At, s.At
	}
	if s.At-n.began >= forgetAfter {
		return
	}
	n.revived = n.revived[:0]
	if s.List != nil {
		n.list = s.List
	}
	if s.From != "" {
		n.receive(s)
	}
	n.crowded = n.crowded || max(len(n.peers)+1, len(n.list)) > mostUncrowded
	n.endCall(s)
	n.followRounds(s)
	for _, o := range s.Opinions {
		n.learn(o.Peer, s.At).suspected = o.Suspected
	}
	for _, c := range n.checks {
		count, err := c.run(s)
		c.tally.note(s.At, count, err)
	}
	n.noteCalls(s)
	n.outbox.heartbeat = n.outbox.heartbeat || s.Beats > 0
	if s.Vector != nil {
		n.outbox.vector = s.Vector
	}
}

// receive works out the signs of life in a message. A message from the peer itself is one, whatever its generation.
func (n *Node) receive(s Step) {
	sender := n.learn(s.From, s.At)
	sender.sentIn = n.roundAt(s.Wall)
	n.signOfLife(sender, s.At)
	tomorrow := s.Wall.Add(24 * time.Hour).Unix()
	for _, e := range gossip.DigestIn(s.Message) {
		if e.Address == n.Self || int64(e.Generation) > tomorrow {
			continue
		}
		p, known := n.byAddress[e.Address]
		switch {
		case !known:
			p = n.learn(e.Address, s.At)
		case e.Generation < p.generation || e.Generation == p.generation && e.Heartbeat <= p.heartbeat:
			continue
		case p != sender && n.acceptsRelayed(p):
			n.signOfLife(p, s.At)
		}
		p.keptTurn = p.keptTurn && e.Generation == p.generation
		p.generation, p.heartbeat, p.behind = e.Generation, e.Heartbeat, false
	}
}

// acceptsRelayed reports whether a new heartbeat of p is a sign of life if a third node relays it.
func (n *Node) acceptsRelayed(p *peer) bool {
	switch n.run.protocol {
	case "random":
		return n.Phi
	case "scrr":
		return !p.suspected
	}
	return true
}

func (n *Node) signOfLife(p *peer, at time.Duration) {
	p.heard, p.lived = at, true
	if p.suspected {
		n.revived = append(n.revived, p)
	}
}

// learn returns the peer with the address a, and adds it if it is new.
func (n *Node) learn(a gossip.Address, at time.Duration) *peer {
	p := n.byAddress[a]
	if p == nil {
		// The node may have called the peer before it knew more than the address.
		p = &peer{address: a, heard: at, calledUntil: at + n.Fail, drawnUntil: at}
		n.byAddress[a], n.peers = p, append(n.peers, p)
	}
	return p
}

func (n *Node) name() string { return n.run.name(n.Self) }
