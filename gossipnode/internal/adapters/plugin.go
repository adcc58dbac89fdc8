package adapters

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"strings"
	"time"
	"unicode"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/panics"
)

// Plugin is the [protocol.Strategy] that runs a plug-in detector, written against package door. It tells the
// detector who the members are, carries its messages, and stops it if it breaks a rule.
//
// Each message includes a hash of the sender's member list. A receiver with a different hash replies with its own
// list. Nodes thus find each other without a provider, whatever the detector sends.
type Plugin struct {
	ownVerdicts
	kind  *door.Kind
	node  door.Node
	bound func(nodes int) time.Duration
	seeds seedCaller
	// searches holds the IDs of the pending calls to seeds.
	searches map[uint64]bool
	// detector is nil until introduce creates it, and after the node has left or stopped the detector.
	detector door.Detector
	// deadline is when the detector wants its next tick.
	deadline time.Time
	// membersHash is the hash of the member list that goes with each message.
	membersHash int32
	// sender is the peer whose message the detector is handling. It is empty at other times.
	sender gossip.Address

	// budgetFrom is when the detector's budget of messages and ticks was last renewed.
	budgetFrom time.Duration
	// sendsLeft and ticksLeft are what remains of that budget.
	sendsLeft, ticksLeft int
	// ticked counts all ticks that the detector has had.
	ticked int
}

// Broken says that a plug-in detector has panicked, sent too many messages or broken another rule. The
// node has stopped the detector.
type Broken struct{ Err error }

// Ticks returns how many ticks the detector has had, or 0 if n is nil.
func (n *Plugin) Ticks() int {
	if n == nil {
		return 0
	}
	return n.ticked
}

// These constants set a plug-in detector's budget for one heartbeat interval. The first two are multiplied by the
// number of members plus ten. A detector that exceeds its budget is stopped.
const (
	sendsPerMember = 20
	ticksPerMember = 100
	// savedIntervals is how many intervals' worth of unused messages a detector can save up.
	savedIntervals = 60
)

// NewPlugin returns the strategy of a node.
func NewPlugin(core protocol.Core, c catalog.Config, now time.Time) *Plugin {
	g := &Plugin{
		ownVerdicts: newOwnVerdicts(core, c, now), kind: catalog.Kind(c.Protocol), seeds: seedCaller{seeds: c.Seeds},
		node:  door.Node{Settings: c.Shared().Settings(), Self: c.Self, Random: c.Random, Seed: c.RunSeed},
		bound: c.Shared().Silence, searches: map[uint64]bool{},
	}
	// A detector may clear a peer because of a relayed heartbeat, which does not tell the node of a restart.
	g.current = func(peer gossip.Address) bool { return peer == g.sender }
	return g
}

func (n *Plugin) Understands(m gossip.Message) bool {
	o, ok := m.(gossip.Opaque)
	return ok && o.Protocol == n.Protocol().Number
}

func (n *Plugin) Handle(now time.Time, clock time.Duration, ev protocol.Event) {
	n.now, n.clock = now, clock
	switch ev := ev.(type) {
	case protocol.Connect:
		n.connect()
	case protocol.Members:
		n.readList(ev.List)
	case protocol.Receive:
		n.receive(ev.From, ev.Message.(gossip.Opaque))
	case protocol.Leave:
		n.leave()
	}
}

func (n *Plugin) leave() {
	n.Stop()
	n.detector = nil
}

func (n *Plugin) connect() {
	if n.Start() {
		n.introduce(n.peers())
		n.callSeeds()
	}
}

func (n *Plugin) createDetector() {
	n.node.Started = n.now
	n.renewBudget(1)
	if err := panics.Catch(func() { n.detector = n.kind.New(n.node) }); n.detector == nil {
		n.stop(fmt.Errorf("in New: %w", cmp.Or(err, errors.New("it returns nil"))))
	}
}

// callSeeds sends the node's own name to the seeds that are due. No detector learns of these calls.
func (n *Plugin) callSeeds() {
	for _, a := range n.seeds.due(&n.ownVerdicts) {
		n.searches[n.post(a, gossip.Opaque{Members: []gossip.Address{n.self}})] = true
	}
}

func (n *Plugin) peers() []gossip.Address {
	return slices.DeleteFunc(slices.Clone(n.Addresses()), func(a gossip.Address) bool { return a == n.self })
}

// introduce tells the detector of new members. A node with seeds creates its detector only once it has a peer, so that
// a detector which picks a peer at each tick survives the wait for a seed.
func (n *Plugin) introduce(fresh []gossip.Address) {
	if n.Started() && n.detector == nil && (n.Known() > 0 || len(n.seeds.seeds) == 0) {
		n.createDetector()
	}
	n.membersHash = int32(crc32.ChecksumIEEE(fmt.Append(nil, n.Addresses())) >> 1)
	n.step(door.Members{Peers: n.peers(), New: fresh})
}

func (n *Plugin) readList(list []gossip.Address) {
	if fresh := n.addMembers(list); len(fresh) > 0 {
		n.introduce(fresh)
	}
}

func (n *Plugin) receive(from gossip.Address, m gossip.Opaque) {
	n.connect()
	n.readList(append(slices.Clip(m.Members), from))
	e := n.Peer(from)
	if e == nil || n.Leaving() {
		return // the member list is full, or the node has stopped
	}
	n.noteVersion(from, m.Generation, m.Heartbeat)
	n.Hear(from, m.Generation, m.Heartbeat)
	e.Vouch(n.clock)
	n.meet(e)
	if m.Mark != n.membersHash && !e.Greeted() {
		e.SetGreeted(true)
		n.post(from, gossip.Opaque{Members: n.Addresses()})
	}
	if len(m.Members) == 0 {
		n.sender = from
		n.step(door.Received{From: from, Body: []byte(m.Body)})
		n.sender = ""
	}
}

func (n *Plugin) post(to gossip.Address, m gossip.Opaque) uint64 {
	m.Protocol, m.Mark = n.Protocol().Number, n.membersHash
	m.Generation, m.Heartbeat = n.Version()
	n.Count()
	return n.Send(to, m)
}

func (n *Plugin) Ended(c protocol.Call, outcome protocol.Event) {
	switch ev := outcome.(type) {
	case protocol.Delivered:
		delete(n.searches, ev.ID)
	case protocol.Failed:
		if !n.searches[ev.ID] {
			n.step(door.CallFailed{To: c.To, Sent: n.instant(c.At), Refused: ev.Refused && !ev.Unsupported})
		}
		delete(n.searches, ev.ID)
	}
}

// afterBeat allows the member list to be sent to each peer once more. It also marks as alive each peer that the
// detector has not suspected within its detection bound. Some detectors never hear from most peers, so the node would
// otherwise have no opinion of them.
func (n *Plugin) afterBeat() {
	if !n.Started() {
		return
	}
	n.callSeeds()
	bound := n.bound(len(n.Addresses()))
	for _, e := range n.Peers {
		e.SetGreeted(false)
		if n.clock-e.Heard() > bound {
			n.meet(e)
		}
	}
}

func (n *Plugin) Work(beats bool) {
	if beats {
		n.afterBeat()
	}
	for n.Due() <= n.clock {
		n.step(door.Tick{})
	}
}

func (n *Plugin) Due() time.Duration {
	if n.detector == nil || n.deadline.IsZero() {
		return math.MaxInt64
	}
	return n.clock + min(max(n.deadline.Sub(n.now), 0), protocol.ForgetAfter)
}

// renewBudget grants the detector its messages and ticks for this many heartbeat intervals. After a pause, that
// covers the whole pause, so that the detector can answer the messages that have queued up. A node that was only slow
// answers its backlog with the unused messages that it has saved.
func (n *Plugin) renewBudget(intervals int) {
	members := len(n.Addresses()) + 10
	saved := min(n.sendsLeft, savedIntervals*sendsPerMember*members)
	n.budgetFrom = n.clock
	n.sendsLeft, n.ticksLeft = saved+intervals*sendsPerMember*members, intervals*ticksPerMember*members
}

// step passes an event to the detector and applies its effects. It stops a detector that panics or breaks a rule.
func (n *Plugin) step(ev door.Event) {
	if n.detector == nil {
		return
	}
	if passed := int((n.clock - n.budgetFrom) / n.timing.Heartbeat); passed > 0 {
		n.renewBudget(passed)
	}
	switch ev := ev.(type) {
	case door.Tick:
		n.ticksLeft--
		n.ticked++
	case door.Members:
		n.sendsLeft += sendsPerMember * len(ev.New)
	}
	var effects []door.Effect
	err := panics.Catch(func() { effects, n.deadline = n.detector.Step(n.now, ev), n.detector.Deadline() })
	for i := 0; err == nil && i < len(effects); i++ {
		err = n.apply(effects[i])
	}
	if err == nil && n.ticksLeft < 0 {
		err = fmt.Errorf("it floods: more than %d ticks in a heartbeat interval; want a Deadline that moves on",
			ticksPerMember*(len(n.Addresses())+10))
	}
	if err != nil {
		n.stop(fmt.Errorf("in a step for %T: %w", ev, err))
	}
}

func (n *Plugin) apply(effect door.Effect) error {
	switch e := effect.(type) {
	case door.Send:
		if len(e.Body) > door.MaxBody {
			return fmt.Errorf("it sends a message of %d bytes, want at most %d", len(e.Body), door.MaxBody)
		}
		if n.sendsLeft--; n.sendsLeft < 0 {
			return fmt.Errorf("it floods: more than %d messages in a heartbeat interval",
				sendsPerMember*(len(n.Addresses())+10))
		}
		if n.Peer(e.To) == nil {
			return stranger(effect, e.To)
		}
		n.post(e.To, gossip.Opaque{Body: string(e.Body)})
		return nil
	case door.Suspect:
		return n.applyStatus(effect, e.Peer, agreement.Suspicion)
	case door.Declare:
		return n.applyStatus(effect, e.Peer, agreement.Dead)
	case door.Clear:
		return n.applyStatus(effect, e.Peer, agreement.Running)
	case door.Note:
		if n.Peer(e.Peer) == nil {
			return stranger(effect, e.Peer)
		}
		n.Emit(door.Note{Peer: e.Peer, Text: fmt.Sprintf("%.*s", door.MaxNote, strings.Map(printable, e.Text))})
		return nil
	}
	return fmt.Errorf("it returns %T, want door.Send, door.Suspect, door.Declare, door.Clear or door.Note", effect)
}

// applyStatus applies the status that the detector has given a peer. A suspicion has no effect on a peer that is
// already declared failed.
func (n *Plugin) applyStatus(effect door.Effect, peer gossip.Address, status agreement.Status) error {
	e := n.Peer(peer)
	switch {
	case e == nil:
		return stranger(effect, peer)
	case status == agreement.Running:
		e.Vouch(n.clock)
		n.meet(e)
		if n.Suspects(peer) {
			n.setStatus(peer, status, protocol.Heard)
		}
	case n.standings[peer].status < status:
		n.setStatus(peer, status, catalog.Detected)
	}
	return nil
}

// printable replaces line ends and other control characters with a space.
func printable(r rune) rune {
	if unicode.IsControl(r) {
		return ' '
	}
	return r
}

func stranger(effect door.Effect, a gossip.Address) error {
	return fmt.Errorf("its %T names %q, want a peer from door.Members", effect, a)
}

func (n *Plugin) stop(why error) {
	n.leave()
	n.Emit(Broken{fmt.Errorf("detector %s on %s, seed %d: %w", n.Protocol().Name, n.self, n.node.Seed, why)})
}
