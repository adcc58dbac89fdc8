package adapters

import (
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/gossipnode/swim"
	"gossiprpc/internal/gossip"
)

// SWIM is the [protocol.Strategy] that runs SWIM. Package swim has the algorithm, and this type connects it to
// the node.
type SWIM struct {
	ownVerdicts
	member    *swim.Member
	seeds     seedCaller
	lists     listSchedule
	nextRetry time.Duration
	// list is the last member list from the provider.
	list []gossip.Address
	// returnedAt holds the time of the last return of each peer that was dead or had left: see doubt.go.
	returnedAt map[gossip.Address]time.Duration
	// metAt holds the time at which the node first knew each peer alive. Peers from [protocol.Config.Known] have no entry.
	metAt map[gossip.Address]time.Duration
}

// NewSWIM returns the strategy of a node. SWIM's protocol period is one heartbeat interval, and a ping times out after
// half of it.
func NewSWIM(core protocol.Core, c catalog.Config, now time.Time) (*SWIM, error) {
	s := swim.DefaultConfig(c.Self, nil)
	s.Period, s.Timeout = c.Timing.Heartbeat, c.Timing.Heartbeat/2
	s.Random, s.Incarnation, s.Forget = c.Random.Uint64(), firstIncarnation(c.Generation), protocol.ForgetAfter
	s.Lifeguard = catalog.Lifeguard(c.Protocol)
	if c.Known != nil {
		s.Members = core.Addresses()
	}
	member, err := swim.New(s)
	return &SWIM{
		ownVerdicts: newOwnVerdicts(core, c, now), member: member, seeds: seedCaller{seeds: c.Seeds},
		returnedAt: map[gossip.Address]time.Duration{}, metAt: map[gossip.Address]time.Duration{},
	}, err
}

func (*SWIM) Understands(m gossip.Message) bool {
	_, ok := m.(gossip.Probe)
	return ok
}

func (n *SWIM) Handle(now time.Time, clock time.Duration, ev protocol.Event) {
	n.now, n.clock = now, clock
	switch ev := ev.(type) {
	case protocol.Connect:
		n.connect()
	case protocol.Members:
		n.readList(ev.List)
	case protocol.Receive:
		n.receive(ev.From, ev.Message.(gossip.Probe))
	case protocol.Leave:
		n.leave()
	}
}

func (n *SWIM) connect() {
	if n.Start() {
		n.callSeeds()
	}
}

func (n *SWIM) generation() int32 {
	generation, _ := n.Version()
	return generation
}

// callSeeds asks the seeds that are due for their lists. These pings carry no updates, because an update is sent only
// a few times.
func (n *SWIM) callSeeds() {
	for _, a := range n.seeds.due(&n.ownVerdicts) {
		n.post(a, swim.Message{Type: swim.Ping, Number: listRequest})
	}
}

func (n *SWIM) post(to gossip.Address, m swim.Message) {
	m.Generation, m.Heartbeat = n.Version()
	n.Count()
	n.Send(to, m)
}

// firstIncarnation returns the first SWIM incarnation number of a process. The generation goes in the high 32 bits,
// and the process adds one for each suspicion that it refutes. A restarted node thus always has a higher number than
// before.
func firstIncarnation(generation int32) uint64 { return uint64(generation) << 32 }

func generationOf(incarnation uint64) int32 { return int32(incarnation >> 32) }

// step passes an event to the SWIM member and applies its effects.
func (n *SWIM) step(ev swim.Event) {
	for _, effect := range n.member.Step(n.now, ev) {
		switch e := effect.(type) {
		case swim.Send:
			n.post(e.To, e.Message)
		case swim.Changed:
			n.applyChange(e)
		case swim.Forgotten:
			n.revision++
			n.Drop(func(a gossip.Address) bool { return a == e.Peer })
			delete(n.standings, e.Peer)
			delete(n.returnedAt, e.Peer)
			delete(n.metAt, e.Peer)
		}
	}
}

// applyChange translates a change of status in SWIM to the node's own status for that peer. The provider may list a
// peer that the node has never known alive. The node can suspect that peer to the monitor, but gives no verdict on it.
func (n *SWIM) applyChange(c swim.Changed) {
	if c.Now < swim.Dead {
		n.noteReturn(c.Peer)
	}
	status, why := agreement.Running, catalog.Refuted
	switch c.Now {
	case swim.Alive:
		n.noteMeeting(c.Peer)
	case swim.Suspect:
		status, why = agreement.Suspicion, catalog.Unanswered
	case swim.Dead:
		status, why = agreement.Dead, catalog.Unanswered
	case swim.Left:
		status, why = agreement.Gone, catalog.Departed
	}
	if c.Now != swim.Alive && !n.hasMet(c.Peer) {
		status = agreement.Unknown
	}
	n.setStatus(c.Peer, status, why)
}

// hasMet reports whether the node has known a peer alive, from its messages or from those of others.
func (n *SWIM) hasMet(peer gossip.Address) bool {
	e := n.Peer(peer)
	s, changed := n.standings[peer]
	return e != nil && !e.LearntOf() && (!changed || s.status != agreement.Unknown)
}

// introduces reports whether an update is about a member that may be running. That includes a suspected one, or the
// suspicion would end with the processes that began it. Updates without a generation are about nodes that nobody has
// heard from, such as dead ones that the provider still lists.
func introduces(u swim.Update) bool { return u.Status < swim.Dead && generationOf(u.Incarnation) > 0 }

// receive handles a SWIM message. It first adds the sender, and the nodes that the message's updates introduce, if
// they are unknown.
func (n *SWIM) receive(from gossip.Address, m gossip.Probe) {
	if n.Leaving() {
		return
	}
	n.connect()
	// The copy has room for the two updates that are added below.
	m.Updates = slices.DeleteFunc(append(make([]swim.Update, 0, len(m.Updates)+2), m.Updates...), func(u swim.Update) bool {
		return n.TooFarAhead(generationOf(u.Incarnation))
	})
	m.Updates = n.credible(from, m.Updates)
	names := append(make([]gossip.Address, 0, 1+len(m.Updates)), from)
	for _, u := range m.Updates {
		if introduces(u) {
			names = append(names, u.Member)
		}
	}
	n.admit(names)
	e := n.Peer(from)
	if e == nil {
		return // the member list is full
	}
	if m.Generation > e.Entry().Generation && !n.TooFarAhead(m.Generation) {
		// The sender has restarted, and its old process may be considered dead. Add an update that says it is alive.
		m.Updates = append(m.Updates, swim.Update{Member: from, Incarnation: firstIncarnation(m.Generation)})
	}
	n.noteVersion(from, m.Generation, m.Heartbeat)
	for _, u := range m.Updates {
		n.noteVersion(u.Member, generationOf(u.Incarnation), 0)
	}
	// The node may have just taken a higher generation. Peers then raise its incarnation, and so must its member.
	m.Updates = append(m.Updates, swim.Update{Member: n.self, Incarnation: firstIncarnation(n.generation())})
	n.noteLiving(from, m)
	if m.Type == swim.Ping && !e.Greeted() { // the sender is new, or has restarted
		e.SetGreeted(true)
		n.step(swim.Join{Members: []gossip.Address{from}})
	}
	n.Hear(from, m.Generation, m.Heartbeat)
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
		n.announce(agreement.Event{At: n.now, Kind: agreement.Joined, Node: from, Generation: n.Peer(from).Entry().Generation})
	}
}

// Ended removes a peer from the provider's list that turns out to run another protocol, so that it is not
// declared failed. All other outcomes are ignored, because SWIM's acks arrive as separate messages.
func (n *SWIM) Ended(c protocol.Call, outcome protocol.Event) {
	if f, _ := outcome.(protocol.Failed); !f.Unsupported {
		return
	}
	if e := n.Peer(c.To); e != nil && e.Entry().Generation == 0 {
		n.step(swim.Remove{Member: c.To})
	}
}

// admit adds the unknown nodes among names to the node's endpoints and to the SWIM group.
func (n *SWIM) admit(names []gossip.Address) {
	if fresh := n.addMembers(names); len(fresh) > 0 {
		n.step(swim.Join{Members: fresh})
	}
}

// readList adds the nodes that are new on the provider's list. It skips those that were on the previous list, because
// the provider may keep listing a dead node that SWIM has already forgotten.
func (n *SWIM) readList(list []gossip.Address) {
	if slices.Equal(list, n.list) {
		return
	}
	listed := make(map[gossip.Address]bool, len(n.list))
	for _, a := range n.list {
		listed[a] = true
	}
	n.list = list
	n.admit(slices.DeleteFunc(slices.Clone(list), func(a gossip.Address) bool { return listed[a] }))
}

// retry pings one node that is considered dead, or that is listed but forgotten. Otherwise two parts of a cluster
// would never find each other after a long partition.
func (n *SWIM) retry() {
	n.nextRetry = n.clock + n.timing.Fail
	n.step(swim.Retry{Strangers: n.Absent(n.failed.Names())})
}

// leave tells some peers that the node leaves. The node sends nothing else afterwards.
func (n *SWIM) leave() {
	joining := n.Started() && n.Known() == 0
	n.Stop()
	n.step(swim.Leave{})
	if joining { // a seed may list this node already, although its reply has not arrived
		left := []swim.Update{{Member: n.self, Status: swim.Left, Incarnation: firstIncarnation(n.generation())}}
		for _, a := range n.seeds.seeds[:min(len(n.seeds.seeds), catalog.SeedsPerBeat)] {
			if a != n.self {
				n.post(a, swim.Message{Type: swim.Ack, Updates: left})
			}
		}
	}
}

// Work ticks the SWIM member until its deadline is in the future. One tick may not be enough, because it can confirm
// a suspicion whose timeout then expires at once.
func (n *SWIM) Work(beats bool) {
	if beats {
		n.callSeeds()
		n.requestList()
	}
	if n.Started() && n.clock >= n.nextRetry {
		n.retry()
	}
	for n.Started() && !n.member.Deadline().After(n.now) {
		n.step(swim.Tick{})
	}
}

func (n *SWIM) Due() time.Duration {
	if !n.Started() {
		return math.MaxInt64
	}
	return n.clock + n.member.Deadline().Sub(n.now)
}
