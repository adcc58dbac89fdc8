package protocol

import (
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/swim"
	"gossiprpc/internal/gossip"
)

// pinging is the protocol SWIM. The node has no gossip rounds. It runs a swim.Member, and suspects the peers that
// this member considers suspect or dead. It sends the monitor the same heartbeats and reports as under any other
// protocol, so the monitor and the web UI need not know the difference.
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

// barePinging returns SWIM as described in the paper of 2002, without the Lifeguard extensions. It is only for
// comparisons.
func barePinging() Spec {
	s := pinging
	s.Number, s.Name, s.Title, s.noLifeguard = 502, "swim+2002", "SWIM without Lifeguard", true
	return s
}

// swimStrategy is the [detectionStrategy] that runs SWIM. Package swim has the algorithm, and this type connects it to
// the node.
type swimStrategy struct {
	ownVerdicts
	member    *swim.Member
	seeds     seedCaller
	lists     listSchedule
	nextRetry time.Duration
	// returnedAt holds the time of the last return of each peer that was dead or had left: see swim_doubt.go.
	returnedAt map[gossip.Address]time.Duration
	// metAt holds the time at which the node first knew each peer alive. Peers from [Config.Known] have no entry.
	metAt map[gossip.Address]time.Duration
}

// newSwimStrategy returns a swimStrategy. SWIM's protocol period is one heartbeat interval, and a ping times out after
// half of it.
func newSwimStrategy(n *core, c Config) (*swimStrategy, error) {
	s := swim.DefaultConfig(c.Self, nil)
	s.Period, s.Timeout = c.Timing.Heartbeat, c.Timing.Heartbeat/2
	s.Random, s.Incarnation, s.Forget = c.Random.Uint64(), firstIncarnation(c.Generation), forgetAfter
	s.Lifeguard = !c.Protocol.noLifeguard
	if c.Known != nil {
		s.Members = c.Known.addresses
	}
	member, err := swim.New(s)
	return &swimStrategy{
		ownVerdicts: newOwnVerdicts(n), member: member, seeds: seedCaller{seeds: c.Seeds},
		returnedAt: map[gossip.Address]time.Duration{}, metAt: map[gossip.Address]time.Duration{},
	}, err
}

func (n *swimStrategy) connect() {
	if !n.started && !n.left {
		n.started = true
		n.callSeeds()
	}
}

func (n *swimStrategy) afterBeat() {
	n.callSeeds()
	n.requestList()
}

// callSeeds asks the seeds that are due for their lists. These pings carry no updates, because an update is sent only
// a few times.
func (n *swimStrategy) callSeeds() {
	for _, a := range n.seeds.due(&n.ownVerdicts) {
		n.post(a, swim.Message{Type: swim.Ping, Number: listRequest})
	}
}

func (n *swimStrategy) post(to gossip.Address, m swim.Message) {
	m.Generation, m.Heartbeat = n.generation, n.heartbeat
	n.count()
	n.send(to, m)
}

// firstIncarnation returns the first SWIM incarnation number of a process. The generation goes in the high 32 bits,
// and the process adds one for each suspicion that it refutes. A restarted node thus always has a higher number than
// before.
func firstIncarnation(generation int32) uint64 { return uint64(generation) << 32 }

func generationOf(incarnation uint64) int32 { return int32(incarnation >> 32) }

// step passes an event to the SWIM member and applies its effects.
func (n *swimStrategy) step(ev swim.Event) {
	for _, effect := range n.member.Step(n.now, ev) {
		switch e := effect.(type) {
		case swim.Send:
			n.post(e.To, e.Message)
		case swim.Changed:
			n.applyChange(e)
		case swim.Forgotten:
			n.drop(func(a gossip.Address, _ *endpoint) bool { return a == e.Peer })
			delete(n.standings, e.Peer)
			delete(n.returnedAt, e.Peer)
			delete(n.metAt, e.Peer)
		}
	}
}

// applyChange translates a change of status in SWIM to the node's own status for that peer. The provider may list a
// peer that the node has never known alive. The node can suspect that peer to the monitor, but gives no verdict on it.
func (n *swimStrategy) applyChange(c swim.Changed) {
	if c.Now < swim.Dead {
		n.noteReturn(c.Peer)
	}
	status, why := agreement.Running, Refuted
	switch c.Now {
	case swim.Alive:
		n.noteMeeting(c.Peer)
	case swim.Suspect:
		status, why = agreement.Suspicion, Unanswered
	case swim.Dead:
		status, why = agreement.Dead, Unanswered
	case swim.Left:
		status, why = agreement.Gone, Departed
	}
	if c.Now != swim.Alive && !n.hasMet(c.Peer) {
		status = agreement.Unknown
	}
	n.setStatus(c.Peer, status, why)
}

// hasMet reports whether the node has known a peer alive, from its messages or from those of others.
func (n *swimStrategy) hasMet(peer gossip.Address) bool {
	e := n.find(peer)
	s, changed := n.standings[peer]
	return e != nil && e.opinion != learntOf && (!changed || s.status != agreement.Unknown)
}

// introduces reports whether an update is about a member that may be running. That includes a suspected one, or the
// suspicion would end with the processes that began it. Updates without a generation are about nodes that nobody has
// heard from, such as dead ones that the provider still lists.
func introduces(u swim.Update) bool { return u.Status < swim.Dead && generationOf(u.Incarnation) > 0 }

// receive handles a SWIM message. It first adds the sender, and the nodes that the message's updates introduce, if
// they are unknown.
func (n *swimStrategy) receive(from gossip.Address, msg gossip.Message) {
	m := msg.(gossip.Probe)
	if n.left {
		return
	}
	n.connect()
	// The copy has room for the two updates that are added below.
	m.Updates = slices.DeleteFunc(append(make([]swim.Update, 0, len(m.Updates)+2), m.Updates...), func(u swim.Update) bool {
		return n.tooFarAhead(generationOf(u.Incarnation))
	})
	m.Updates = n.credible(from, m.Updates)
	names := append(make([]gossip.Address, 0, 1+len(m.Updates)), from)
	for _, u := range m.Updates {
		if introduces(u) {
			names = append(names, u.Member)
		}
	}
	n.admit(names)
	e := n.find(from)
	if e == nil {
		return // the member list is full
	}
	if m.Generation > e.generation && !n.tooFarAhead(m.Generation) {
		// The sender has restarted, and its old process may be considered dead. Add an update that says it is alive.
		m.Updates = append(m.Updates, swim.Update{Member: from, Incarnation: firstIncarnation(m.Generation)})
	}
	n.noteVersion(from, m.Generation, m.Heartbeat)
	for _, u := range m.Updates {
		n.noteVersion(u.Member, generationOf(u.Incarnation), 0)
	}
	// The node may have just taken a higher generation. Peers then raise its incarnation, and so must its member.
	m.Updates = append(m.Updates, swim.Update{Member: n.self, Incarnation: firstIncarnation(n.generation)})
	e.heard = n.clock
	n.noteLiving(from, m)
	if m.Type == swim.Ping && !e.greeted { // the sender is new, or has restarted
		e.greeted = true
		n.step(swim.Join{Members: []gossip.Address{from}})
	}
	n.checkPace(from, m.Generation, m.Heartbeat)
	n.checkClock(from, m.Generation)
	if m.Number == listPart {
		n.step(swim.Meet{Members: m.Updates})
	}
	n.step(swim.Receive{From: from, Message: m})
	if m.Type == swim.Ping && m.Number == listRequest {
		n.sendList(from)
	}
	// The sender was declared failed so long ago that SWIM has forgotten it. SWIM reports no change, so announce its
	// return here.
	if _, failed := n.failed[from]; failed && n.member.Status(from) == swim.Alive {
		n.announce(agreement.Event{At: n.now, Kind: agreement.Joined, Node: from, Generation: n.find(from).generation})
	}
}

// callEnded removes a peer from the provider's list that turns out to run another protocol, so that it is not
// declared failed. All other outcomes are ignored, because SWIM's acks arrive as separate messages.
func (n *swimStrategy) callEnded(c call, o callOutcome) {
	if e := n.find(c.to); o == unsupported && e != nil && e.generation == 0 {
		n.step(swim.Remove{Member: c.to})
	}
}

// admit adds the unknown nodes among names to the node's endpoints and to the SWIM group.
func (n *swimStrategy) admit(names []gossip.Address) {
	if fresh := n.addMembers(names); len(fresh) > 0 {
		n.step(swim.Join{Members: fresh})
	}
}

// readList adds the nodes that are new on the provider's list. It skips those that were on the previous list, because
// the provider may keep listing a dead node that SWIM has already forgotten.
func (n *swimStrategy) readList(list []gossip.Address) {
	if slices.Equal(list, n.list) {
		return
	}
	listed := make(map[gossip.Address]bool, len(n.list))
	for _, a := range n.list {
		listed[a] = true
	}
	n.admit(slices.DeleteFunc(slices.Clone(list), func(a gossip.Address) bool { return listed[a] }))
}

// retry pings one node that is considered dead, or that is listed but forgotten. Otherwise two parts of a cluster
// would never find each other after a long partition.
func (n *swimStrategy) retry() {
	n.nextRetry = n.clock + n.timing.Fail
	n.step(swim.Retry{Strangers: n.absent()})
}

// leave tells some peers that the node leaves. The node sends nothing else afterwards.
func (n *swimStrategy) leave() {
	n.step(swim.Leave{})
	if n.started && n.Known() == 0 { // a seed may list this node already, although its reply has not arrived
		left := []swim.Update{{Member: n.self, Status: swim.Left, Incarnation: firstIncarnation(n.generation)}}
		for _, a := range n.seeds.seeds[:min(len(n.seeds.seeds), seedsPerBeat)] {
			if a != n.self {
				n.post(a, swim.Message{Type: swim.Ack, Updates: left})
			}
		}
	}
	n.started, n.left = false, true
}

// work ticks the SWIM member until its deadline is in the future. One tick may not be enough, because it can confirm
// a suspicion whose timeout then expires at once.
func (n *swimStrategy) work() {
	if n.started && n.clock >= n.nextRetry {
		n.retry()
	}
	for n.started && !n.member.Deadline().After(n.now) {
		n.step(swim.Tick{})
	}
}

func (n *swimStrategy) due() time.Duration {
	if !n.started {
		return math.MaxInt64
	}
	return n.clock + n.member.Deadline().Sub(n.now)
}
