package protocol

import (
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/swim"
	"gossiprpc/internal/gossip"
)

// pinging is SWIM. The node has no gossip rounds. It runs a member of package swim, and suspects the
// nodes that this member suspects or considers dead. Heartbeats and reports are those of the other
// protocols, so the monitor and the page need not know the difference.
var pinging = Spec{
	Number:   5,
	Name:     "swim",
	Title:    "SWIM",
	Ring:     NoRing,
	Hearsay:  noHearsay,
	Pings:    true,
	Sends:    "pings another one every {heartbeat}",
	Suspects: "that answers neither its ping nor those of others",
}

// barePinging returns SWIM as the paper of 2002 has it, without Lifeguard. It is only for comparisons.
func barePinging() Spec {
	s := pinging
	s.Number, s.Name, s.Title, s.noLifeguard = 502, "swim+2002", "SWIM without Lifeguard", true
	return s
}

// pinger is the [way] of SWIM. It steps a member of package swim.
type pinger struct {
	judge
	member    *swim.Member
	nextRetry time.Duration
}

// newPinger returns a pinger. A heartbeat interval is SWIM's period, and half of it the timeout of a ping.
func newPinger(n *core, c Config) (*pinger, error) {
	s := swim.DefaultConfig(c.Self, nil)
	s.Period, s.Timeout = c.Timing.Heartbeat, c.Timing.Heartbeat/2
	s.Random, s.Incarnation, s.Forget = c.Random.Uint64(), firstIncarnation(c.Generation), forgetAfter
	s.Lifeguard = !c.Protocol.noLifeguard
	if c.Known != nil {
		s.Members = c.Known.addresses
	}
	member, err := swim.New(s)
	return &pinger{judge: newJudge(n), member: member}, err
}

func (n *pinger) connect()   { n.started = !n.left }
func (n *pinger) afterBeat() {}

// firstIncarnation returns the first incarnation of a node that started at the given generation. The
// node adds one for each suspicion that it refutes. So the incarnation also tells the generation, and a
// restarted node has a higher one than before.
func firstIncarnation(generation int32) uint64 { return uint64(generation) << 32 }

func generationOf(incarnation uint64) int32 { return int32(incarnation >> 32) }

// step steps the member and applies its effects.
func (n *pinger) step(ev swim.Event) {
	for _, effect := range n.member.Step(n.now, ev) {
		switch e := effect.(type) {
		case swim.Send:
			e.Message.Generation, e.Message.Heartbeat = n.generation, n.heartbeat
			n.count()
			n.send(e.To, e.Message)
		case swim.Changed:
			n.applyChange(e)
		case swim.Forgotten:
			n.drop(func(a gossip.Address, _ *endpoint) bool { return a == e.Peer })
			delete(n.standings, e.Peer)
		}
	}
}

// applyChange takes over a node's new status.
func (n *pinger) applyChange(c swim.Changed) {
	switch c.Now {
	case swim.Alive:
		n.setStatus(c.Peer, agreement.Running, Refuted)
	case swim.Suspect:
		n.setStatus(c.Peer, agreement.Suspicion, Unanswered)
	case swim.Dead:
		n.setStatus(c.Peer, agreement.Dead, Unanswered)
	case swim.Left:
		n.setStatus(c.Peer, agreement.Gone, Departed)
	}
}

// receive handles a message of SWIM. Its sender, and the nodes that it has news of, may be new. News without a
// generation is about a name that nobody has heard from, such as one that only the provider remembers. It
// introduces nobody.
func (n *pinger) receive(from gossip.Address, msg gossip.Message) {
	m := msg.(gossip.Probe)
	if n.left {
		return
	}
	n.connect()
	m.Updates = slices.DeleteFunc(slices.Clone(m.Updates), func(u swim.Update) bool {
		return n.tooFarAhead(generationOf(u.Incarnation))
	})
	names := []gossip.Address{from}
	for _, u := range m.Updates {
		if generationOf(u.Incarnation) > 0 {
			names = append(names, u.Member)
		}
	}
	n.admit(names)
	e := n.find(from)
	if e == nil {
		return // there is no room
	}
	if m.Generation > e.generation && !n.tooFarAhead(m.Generation) {
		// The sender may have been considered dead in its last life. Its message shows that it lives.
		m.Updates = append(m.Updates, swim.Update{Member: from, Incarnation: firstIncarnation(m.Generation)})
	}
	n.noteVersion(from, m.Generation, m.Heartbeat)
	for _, u := range m.Updates {
		n.noteVersion(u.Member, generationOf(u.Incarnation), 0)
	}
	e.heard = n.clock
	n.formOpinion(e)
	if m.Type == swim.Ping && !e.greeted { // it is new, or has restarted
		e.greeted = true
		n.step(swim.Join{Members: []gossip.Address{from}})
	}
	n.checkPace(from, e)
	n.checkClock(from, m.Generation)
	n.step(swim.Receive{From: from, Message: m})
	if _, failed := n.failed[from]; failed && n.member.Status(from) == swim.Alive { // SWIM had forgotten it
		n.announce(agreement.Event{At: n.now, Kind: agreement.Joined, Node: from, Generation: n.find(from).generation})
	}
}

// callEnded removes a listed node that runs another protocol, so that it gets no verdict. Other outcomes do not
// count, because SWIM's answers are messages of their own.
func (n *pinger) callEnded(c call, o outcome) {
	if e := n.find(c.to); o == unsupported && e != nil && e.generation == 0 {
		n.step(swim.Remove{Member: c.to})
	}
}

// admit makes unknown nodes members of the group.
func (n *pinger) admit(names []gossip.Address) {
	if fresh := n.addMembers(names); len(fresh) > 0 {
		n.step(swim.Join{Members: fresh})
	}
}

// readList makes the nodes members that are new on the provider's list. The list may have names for ever that the
// node has forgotten.
func (n *pinger) readList(list []gossip.Address) {
	if slices.Equal(list, n.list) {
		return
	}
	listed := make(map[gossip.Address]bool, len(n.list))
	for _, a := range n.list {
		listed[a] = true
	}
	n.admit(slices.DeleteFunc(slices.Clone(list), func(a gossip.Address) bool { return listed[a] }))
}

// retry pings a node that is considered dead, or that is listed but forgotten. Otherwise two parts of a cluster
// would never find each other after a long cut.
func (n *pinger) retry() {
	n.nextRetry = n.clock + n.timing.Fail
	n.step(swim.Retry{Strangers: n.absent()})
}

// leave tells some peers that the node leaves. The node sends nothing else afterwards.
func (n *pinger) leave() {
	n.step(swim.Leave{})
	n.started, n.left = false, true
}

// work steps the member while it has something to do. A tick can confirm a suspicion, which then ends
// at once.
func (n *pinger) work() {
	if n.started && n.clock >= n.nextRetry {
		n.retry()
	}
	for n.started && !n.member.Deadline().After(n.now) {
		n.step(swim.Tick{})
	}
}

func (n *pinger) due() time.Duration {
	if !n.started {
		return math.MaxInt64
	}
	return n.clock + n.member.Deadline().Sub(n.now)
}
