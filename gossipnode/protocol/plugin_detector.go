package protocol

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
	"gossiprpc/gossipnode/door"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/panics"
)

// pluginDetector is the [detectionStrategy] that runs a plug-in detector, written against package door. It tells the
// detector who the members are, carries its messages, and stops it if it breaks a rule.
//
// Each message includes a hash of the sender's member list. A receiver with a different hash replies with its own
// list. Nodes thus find each other without a provider, whatever the detector sends.
type pluginDetector struct {
	ownVerdicts
	kind  *door.Kind
	node  door.Node
	bound func(nodes int) time.Duration
	seeds seedCaller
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

// Noted says that a plug-in detector (package door) has given a text that explains its opinion of Peer.
type Noted struct {
	Peer gossip.Address
	Text string
}

func (Noted) effect() {}

// Ticks returns how many ticks the node's plug-in detector has had, or 0 if the node runs none.
func (n *Node) Ticks() int {
	if g, ok := n.strategy.(*pluginDetector); ok {
		return g.ticked
	}
	return 0
}

// These constants set a plug-in detector's budget for one heartbeat interval. The first two are multiplied by the
// number of members plus ten. A detector that exceeds its budget is stopped.
const (
	sendsPerMember = 20
	ticksPerMember = 100
	// savedIntervals is how many intervals' worth of unused messages a detector can save up.
	savedIntervals = 60
)

func newPluginDetector(n *core, c Config) *pluginDetector {
	g := &pluginDetector{
		ownVerdicts: newOwnVerdicts(n), kind: c.Protocol.kind, seeds: seedCaller{seeds: c.Seeds},
		node:  door.Node{Settings: c.settings(), Self: c.Self, Random: c.Random, Seed: c.RunSeed},
		bound: func(nodes int) time.Duration { return c.bounds(nodes).Silence },
	}
	// A detector may clear a peer because of a relayed heartbeat, which does not tell the node of a restart.
	g.current = func(peer gossip.Address) bool { return peer == g.sender }
	return g
}

func (n *pluginDetector) leave() { n.started, n.left, n.detector = false, true, nil }

func (n *pluginDetector) connect() {
	if n.started || n.left {
		return
	}
	n.started = true
	n.introduce(n.peers())
	n.callSeeds()
}

func (n *pluginDetector) createDetector() {
	n.node.Started = n.now
	n.renewBudget(1)
	if err := panics.Catch(func() { n.detector = n.kind.New(n.node) }); n.detector == nil {
		n.stop(fmt.Errorf("in New: %w", cmp.Or(err, errors.New("it returns nil"))))
	}
}

// callSeeds sends the node's own name to the seeds that are due. No detector learns of these calls.
func (n *pluginDetector) callSeeds() {
	for _, a := range n.seeds.due(&n.ownVerdicts) {
		id := n.post(a, gossip.Opaque{Members: []gossip.Address{n.self}})
		n.track(id, a, verdictCall{isSearch: true})
	}
}

func (n *pluginDetector) peers() []gossip.Address {
	return slices.Delete(slices.Clone(n.addresses), n.ownIndex, n.ownIndex+1)
}

// introduce tells the detector of new members. A node with seeds creates its detector only once it has a peer, so that
// a detector which picks a peer at each tick survives the wait for a seed.
func (n *pluginDetector) introduce(fresh []gossip.Address) {
	if n.started && n.detector == nil && (n.Known() > 0 || len(n.seeds.seeds) == 0) {
		n.createDetector()
	}
	n.membersHash = int32(crc32.ChecksumIEEE(fmt.Append(nil, n.addresses)) >> 1)
	n.step(door.Members{Peers: n.peers(), New: fresh})
}

func (n *pluginDetector) readList(list []gossip.Address) {
	if fresh := n.addMembers(list); len(fresh) > 0 {
		n.introduce(fresh)
	}
}

func (n *pluginDetector) receive(from gossip.Address, msg gossip.Message) {
	m := msg.(gossip.Opaque)
	n.connect()
	n.readList(append(slices.Clip(m.Members), from))
	e := n.find(from)
	if e == nil || n.left {
		return // the member list is full, or the node has stopped
	}
	n.noteVersion(from, m.Generation, m.Heartbeat)
	n.checkPace(from, m.Generation, m.Heartbeat)
	n.checkClock(from, m.Generation)
	e.heard, e.seenAlive = n.clock, true
	n.formOpinion(e)
	if m.Mark != n.membersHash && !e.greeted {
		e.greeted = true
		n.post(from, gossip.Opaque{Members: n.addresses})
	}
	if len(m.Members) == 0 {
		n.sender = from
		n.step(door.Received{From: from, Body: []byte(m.Body)})
		n.sender = ""
	}
}

func (n *pluginDetector) post(to gossip.Address, m gossip.Opaque) uint64 {
	m.Protocol, m.Generation, m.Heartbeat, m.Mark = n.spec.Number, n.generation, n.heartbeat, n.membersHash
	n.count()
	return n.send(to, m)
}

func (n *pluginDetector) callEnded(c call, o callOutcome) {
	if o != answered && !c.isSearch {
		n.step(door.CallFailed{To: c.to, Sent: n.instant(c.at), Refused: o == refused})
	}
}

// afterBeat allows the member list to be sent to each peer once more. It also marks as alive each peer that the
// detector has not suspected within its detection bound. Some detectors never hear from most peers, so the node would
// otherwise have no opinion of them.
func (n *pluginDetector) afterBeat() {
	if !n.started {
		return
	}
	n.callSeeds()
	bound := n.bound(len(n.addresses))
	for _, e := range n.others() {
		e.greeted = false
		if n.clock-e.heard > bound {
			n.formOpinion(e)
		}
	}
}

func (n *pluginDetector) work() {
	for n.due() <= n.clock {
		n.step(door.Tick{})
	}
}

func (n *pluginDetector) due() time.Duration {
	if n.detector == nil || n.deadline.IsZero() {
		return math.MaxInt64
	}
	return n.clock + min(max(n.deadline.Sub(n.now), 0), forgetAfter)
}

// renewBudget grants the detector its messages and ticks for this many heartbeat intervals. After a pause, that
// covers the whole pause, so that the detector can answer the messages that have queued up. A node that was only slow
// answers its backlog with the unused messages that it has saved.
func (n *pluginDetector) renewBudget(intervals int) {
	members := len(n.addresses) + 10
	saved := min(n.sendsLeft, savedIntervals*sendsPerMember*members)
	n.budgetFrom = n.clock
	n.sendsLeft, n.ticksLeft = saved+intervals*sendsPerMember*members, intervals*ticksPerMember*members
}

// step passes an event to the detector and applies its effects. It stops a detector that panics or breaks a rule.
func (n *pluginDetector) step(ev door.Event) {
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
			ticksPerMember*(len(n.addresses)+10))
	}
	if err != nil {
		n.stop(fmt.Errorf("in a step for %T: %w", ev, err))
	}
}

func (n *pluginDetector) apply(effect door.Effect) error {
	switch e := effect.(type) {
	case door.Send:
		if len(e.Body) > door.MaxBody {
			return fmt.Errorf("it sends a message of %d bytes, want at most %d", len(e.Body), door.MaxBody)
		}
		if n.sendsLeft--; n.sendsLeft < 0 {
			return fmt.Errorf("it floods: more than %d messages in a heartbeat interval",
				sendsPerMember*(len(n.addresses)+10))
		}
		if n.find(e.To) == nil {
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
		if n.find(e.Peer) == nil {
			return stranger(effect, e.Peer)
		}
		n.emit(Noted{e.Peer, fmt.Sprintf("%.*s", door.MaxNote, strings.Map(printable, e.Text))})
		return nil
	}
	return fmt.Errorf("it returns %T, want door.Send, door.Suspect, door.Declare, door.Clear or door.Note", effect)
}

// applyStatus applies the status that the detector has given a peer. A suspicion has no effect on a peer that is
// already declared failed.
func (n *pluginDetector) applyStatus(effect door.Effect, peer gossip.Address, status agreement.Status) error {
	e := n.find(peer)
	switch {
	case e == nil:
		return stranger(effect, peer)
	case status == agreement.Running:
		e.heard, e.seenAlive = n.clock, true
		n.formOpinion(e)
		if e.suspected() {
			n.setStatus(peer, status, Heard)
		}
	case n.standings[peer].status < status:
		n.setStatus(peer, status, Detected)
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

func (n *pluginDetector) stop(why error) {
	n.leave()
	n.emit(Broken{fmt.Errorf("detector %s on %s, seed %d: %w", n.spec.Name, n.self, n.node.Seed, why)})
}
