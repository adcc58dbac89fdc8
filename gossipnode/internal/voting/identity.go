package voting

import (
	"maps"
	"math"
	"math/rand/v2"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
)

// An answer counts as a sign of life only of the process that it names. After a death, anything may answer at the
// member's address: another pod, a new process of the member, a proxy or an unrelated server. So each answer of a quiet
// node has a [gossip.Identity], and another identity than the member's counts as a refusal.
//
// Nodes outside the library, such as Python nodes, answer anonymously. Such an answer counts unless the member's process
// has given its identity before. Nor does a first answer count while another member suspects the process, and from then
// on until its heartbeat rises.

// identities holds what a quiet node knows of its own identity and those of its peers.
type identities struct {
	pruned identityRecords // after the last pruning
	// nonce tells the node apart from other processes with its name and generation.
	nonce uint16
	peers map[gossip.Address]peerIdentity
	// quietUntil is the time until which the node emits no further [IdentityMissing].
	quietUntil time.Duration
}

// peerIdentity is the identity in the last answer that counted for a peer.
type peerIdentity struct {
	gossip.Identity
	// listedDown is set if the peer was suspected in the list that the node got when it joined.
	listedDown bool
	// doubted is the peer's entry at the last anonymous answer that has not counted.
	doubted gossip.DigestEntry
}

func newIdentities(c catalog.Config, start time.Time) identities {
	nonce := rand.NewPCG(c.RunSeed, uint64(start.UnixNano())).Uint64()
	return identities{nonce: uint16(nonce), peers: map[gossip.Address]peerIdentity{}}
}

// IdentityMissing says that the identity is missing from the answers of Peer, because a proxy strips it, or because
// another program has taken over the address. It is emitted again only after an hour without such a case.
type IdentityMissing struct{ Peer gossip.Address }

// Responder returns what the node says about itself in its answer to a message. The sender gets it in [protocol.Delivered].
func (n *Quiet) Responder(from gossip.Address, m gossip.Message) gossip.Responder {
	r := n.standingOf(from, m)
	r.Identity = gossip.NewIdentity(n.self, n.own().Generation, n.identities.nonce)
	return r
}

// checkIdentity returns the outcome of a call for the member's known process: refused, if another one has answered.
func (n *Quiet) checkIdentity(c call, o callOutcome) callOutcome {
	if o != answered && o != unsupported {
		return o
	}
	by := c.by.Identity
	last := n.identities.peers[c.To]
	if c.by.Stripped || by == 0 && last.Identity != 0 && o == answered {
		n.sayIdentityMissing(c.To)
	}
	e := n.Peer(c.To)
	if e == nil {
		return o
	}
	entry := e.Entry()
	entry.Address = c.To
	known := entry.Generation != 0 && last.Names(c.To, entry.Generation)
	switch {
	case by.Excludes(c.To, entry.Generation), known && by == 0:
		return refused
	// The others may know that this answer is a stranger's. If the member runs, its heartbeat will show that.
	case by == 0 && votes(e) && n.doubts(entry):
		last.doubted = entry
		n.identities.peers[c.To] = last
		return refused
	// Gossip cannot tell two processes of one generation apart. This entry makes the new one take the next generation.
	case known && by != 0 && by != last.Identity:
		entry.Heartbeat = math.MaxInt32
		n.sendHint(entry)
		return refused
	}
	n.identities.peers[c.To] = peerIdentity{Identity: by}
	return o
}

// doubts reports whether an anonymous answer must not count for the member with this entry.
func (n *Quiet) doubts(entry gossip.DigestEntry) bool {
	last, met := n.identities.peers[entry.Address]
	unproven := !met || last.doubted.Address != "" // no answer has counted yet
	return last.listedDown && n.introduced(entry) ||
		unproven && n.state.SuspectedByOthers(entry.Address) ||
		last.doubted == entry // the heartbeat has not risen since the last doubt
}

func (i *identities) noteListedDown(a gossip.Address) {
	last := i.peers[a]
	last.listedDown = true
	i.peers[a] = last
}

// sendHint sends a member's entry to whatever answers at its address. The message lacks the node's own heartbeat, which
// would keep the node alive even if nobody can call it.
func (n *Quiet) sendHint(e gossip.DigestEntry) {
	if !n.Leaving() {
		n.Count()
		n.track(n.Send(e.Address, gossip.Gossip{Digest: gossip.Digest{e}}), purpose{isSearch: true, isHint: true})
	}
}

// followHint takes the next generation if a message from sendHint asks for that. It does not wait for a call back, or a
// process that cannot call out would pass for its predecessor at each newcomer.
func (n *Quiet) followHint(m gossip.Message) {
	if g, ok := m.(gossip.Gossip); ok && len(g.Digest) == 1 && g.Digest[0].Heartbeat == math.MaxInt32 {
		n.outliveEarlierProcess(asMatrix(m))
	}
}

func (n *Quiet) sayIdentityMissing(peer gossip.Address) {
	if n.clock >= n.identities.quietUntil {
		n.Emit(IdentityMissing{peer})
	}
	n.identities.quietUntil = n.clock + time.Hour
}

// identityRecords sums up the records that pruneIdentities compares. While it stays the same, there is nothing to prune.
type identityRecords struct {
	revision        uint64
	peers, departed int
}

// pruneIdentities drops the identities of the members of which the node has no record.
func (n *Quiet) pruneIdentities() {
	state := identityRecords{n.state.Revision(), len(n.identities.peers), len(n.departed)}
	if state == n.identities.pruned && state.departed == 0 {
		return
	}
	defer func() { n.identities.pruned = identityRecords{state.revision, len(n.identities.peers), state.departed} }()
	maps.DeleteFunc(n.identities.peers, func(a gossip.Address, _ peerIdentity) bool {
		_, left := n.departed[a]
		return !left && !n.Remembers(a)
	})
}
