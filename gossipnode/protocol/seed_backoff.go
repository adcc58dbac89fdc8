package protocol

import "gossiprpc/internal/gossip"

// An alias is a seed that answers although no member has its name, such as a DNS name for several nodes. A node that
// has joined keeps calling it, because it may also lead to another part of the cluster. Each call costs a lookup and a
// new connection. So the calls become rarer, the longer the node has learnt of no new peer.

// maxAliasPause limits the time between two calls to an alias, as a multiple of T_fail.
const maxAliasPause = 32

// noteAlias records the time of an answer from a, if a is an alias.
func (n *core) noteAlias(a gossip.Address) {
	if _, seed := n.aliasAnswers[a]; seed && n.find(a) == nil {
		n.aliasAnswers[a] = n.clock
	}
}

// spares reports whether a is an alias that has answered too recently for another call. The pause is as long as the
// node had learnt of no new peer when the alias answered. A node without peers spares none.
func (n *core) spares(a gossip.Address) bool {
	at := n.aliasAnswers[a]
	return n.Known() > 0 && n.clock-at < min(at-n.grewAt, maxAliasPause*n.timing.Fail)
}
