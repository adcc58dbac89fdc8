package sim

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// initialKnowledge holds what the nodes of a world that begins joined know of each other.
type initialKnowledge struct {
	versions gossip.Digest // initial versions of all nodes
	nodes    *protocol.Acquaintance
}

// acquaint prepares a world whose nodes know each other from the start.
func (w *World) acquaint() {
	version := gossip.AppVersion
	if w.config.Agree() {
		version = gossip.AppVersionDeciding
	}
	var versions []gossip.DigestEntry
	for _, h := range w.hosts {
		if h.kind == aNode {
			if !w.config.Alone() {
				w.step(w.provider, machine.Called{Request: machine.Join{Node: h.address}})
			}
			versions = append(versions, gossip.DigestEntry{
				Address: h.address, AppVersion: version, Generation: int32(h.clock.read(0).Unix()),
			})
		}
	}
	d := gossip.NewDigest(versions)
	w.known = &initialKnowledge{versions: d, nodes: protocol.NewAcquaintance(d)}
}

// connectLater lets a node of a world that begins joined start its protocol at h.begins. SWIM and the detectors of
// package door would start their timers at the first message, and so run in lockstep. They are stalled until then.
func (w *World) connectLater(h *host) {
	life, begins, style := h.life, time.Duration(h.begins), catalog.StyleOf(w.config.Protocol)
	if style == catalog.Guest { // answering a backlog could count as a flood, so the messages are lost
		w.At(begins, func() { h.inbox = slices.DeleteFunc(h.inbox, func(i pendingInput) bool { return i.call != nil }) })
	}
	if style == catalog.Guest || style == catalog.SWIM {
		w.Stall(h.name, begins-w.Elapsed())
	}
	w.At(begins, func() { w.deliver(h, life, machine.Line{Text: "connect"}) })
}

// compactGossip is a compact gossip message in transit in a cluster that began joined. It leaves
// out what all digests have in common. With aligned rounds, the digests of all nodes are
// in transit at once, and each has an entry for every node.
type compactGossip struct {
	known    *initialKnowledge
	versions []heartbeatVersion // in the order of known.versions
}

type heartbeatVersion struct{ generation, heartbeat int32 }

// Kind returns the kind of the message that was packed.
func (compactGossip) Kind() string { return gossip.Gossip{}.Kind() }

// pack returns a compact form of m if m is gossip about exactly the nodes that k knows.
// Otherwise it returns m. k may be nil.
func (k *initialKnowledge) pack(m gossip.Message) gossip.Message {
	g, ok := m.(gossip.Gossip)
	if !ok || k == nil || len(g.Digest) != len(k.versions) {
		return m
	}
	versions := make([]heartbeatVersion, len(g.Digest))
	for i := range g.Digest {
		e, of := &g.Digest[i], &k.versions[i]
		if e.Address != of.Address || e.AppVersion != of.AppVersion {
			return m
		}
		versions[i] = heartbeatVersion{e.Generation, e.Heartbeat}
	}
	return compactGossip{k, versions}
}

// unpack returns the original message of a packed one, and any other message unchanged.
func unpack(m gossip.Message) gossip.Message {
	p, ok := m.(compactGossip)
	if !ok {
		return m
	}
	d := make(gossip.Digest, len(p.versions))
	for i, v := range p.versions {
		of := &p.known.versions[i]
		d[i] = gossip.DigestEntry{Address: of.Address, AppVersion: of.AppVersion, Generation: v.generation, Heartbeat: v.heartbeat}
	}
	return gossip.Gossip{Digest: d}
}
