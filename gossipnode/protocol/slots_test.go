package protocol_test

import (
	"slices"
	"testing"

	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// slots holds a node under scrr. The test plays the rest of the ring. In each round the sender of
// the slot tells news of all others, so that nobody falls silent.
type slots struct {
	*nodetest.Caller
	generations map[int]int32
	ring        []int
	news        int32
	missed      []gossip.Address
}

func newSequenceCheckState(t *testing.T, generations map[int]int32) *slots {
	return newSlotsOf(t, generations, protocol.DefaultTiming())
}

func newSlotsOf(t *testing.T, generations map[int]int32, timing protocol.Timing) *slots {
	one := nodetest.NewLone(t, "scrr", 4, generations, func(c *nodetest.Config) { c.Timing = timing })
	s := &slots{Caller: one, generations: generations}
	s.list(1, 2, 3, 4)
	s.Now = s.Now.Add(s.Rounds / 2)
	return s
}

// list sets the provider's list, which the node adopts in the next round.
func (s *slots) list(ring ...int) {
	s.ring = ring
	var list []gossip.Address
	for _, i := range ring {
		list = append(list, nodetest.Numbered(i))
	}
	s.Step(protocol.Members{List: list})
}

// sender returns the node that must send in the current round.
func (s *slots) sender() int {
	spec, _ := protocol.ByName("scrr")
	n := len(s.ring)
	offset := spec.Offset(s.Now.UnixNano()/int64(s.Rounds), n)
	return s.ring[(slices.Index(s.ring, 1)-offset+n)%n]
}

// round begins a round at the current time and lets it pass. The node late sends nothing in its
// slot.
func (s *slots) round(late int) {
	s.news++
	begin := s.Effects(protocol.Tick{})
	for _, e := range nodetest.Only[protocol.OpinionChanged](begin) {
		if e.Reason == protocol.MissedSlot {
			s.missed = append(s.missed, e.Peer)
		}
	}
	for _, call := range nodetest.Only[protocol.Send](begin) {
		s.Effects(protocol.Delivered{ID: call.ID})
	}
	if from := s.sender(); from != late {
		var news []gossip.DigestEntry
		for i := 2; i <= 4; i++ {
			e := nodetest.Entry(i, s.news)
			if g, ok := s.generations[i]; ok {
				e.Generation = g
			}
			news = append(news, e)
		}
		s.Gossips(from, news...)
	}
	s.Now = s.Now.Add(s.Rounds)
}

// until lets rounds pass until the slot of sender.
func (s *slots) until(sender, late int) {
	for s.sender() != sender {
		s.round(late)
	}
}

func (s *slots) cycles(late int) {
	for range 9 { // three cycles
		s.round(late)
	}
}

func (s *slots) want(why string, missed ...gossip.Address) {
	s.T.Helper()
	if !slices.Equal(s.missed, missed) {
		s.T.Errorf("%s: missed slots of %v are noticed, want %v", why, s.missed, missed)
	}
}

func TestSlotsThatWereKeptBefore(t *testing.T) {
	s := newSequenceCheckState(t, nil)
	s.cycles(0)
	s.want("all send in their slots")
	s.cycles(3)
	s.want("one ceases to", nodetest.Numbered(3))

	s = newSequenceCheckState(t, nil)
	s.cycles(3)
	s.want("one has never kept a slot")
}

// With short rounds, the round numbers exceed an int32. So an endpoint stores them relative to the
// node's first round.
func TestSlotsOfShortRounds(t *testing.T) {
	s := newSlotsOf(t, nil, protocol.DefaultTiming().Scaled(30))
	s.cycles(0)
	s.cycles(3)
	s.want("one ceases to", nodetest.Numbered(3))
}

func TestOriginalsKeepNoSlots(t *testing.T) {
	s := newSequenceCheckState(t, map[int]int32{3: 57_600})
	s.cycles(0)
	s.cycles(3)
	s.want("the one that ceases to send in its slots is an original")
}

// A restarted node has kept no slot in its new incarnation.
func TestANewIncarnationHasKeptNoSlot(t *testing.T) {
	s := newSequenceCheckState(t, map[int]int32{})
	s.cycles(0)
	s.generations[3] = int32(nodetest.Began.Unix()) + 60
	s.cycles(3)
	s.want("one restarts and does not send in its slot")
}

// A node that has missed a round itself cannot tell who was late in it.
func TestSlotsAfterMissedRounds(t *testing.T) {
	s := newSequenceCheckState(t, nil)
	s.cycles(0)
	s.until(3, 0)
	s.round(0)
	s.Now = s.Now.Add(s.Rounds) // a whole round passes without the node
	s.cycles(3)
	s.want("one ceases to send just as the node misses a round")
}

// After a change of the ring, earlier slots belonged to other senders.
func TestSlotsAfterAChangeOfTheRing(t *testing.T) {
	s := newSequenceCheckState(t, nil)
	s.cycles(0)
	s.until(3, 0)
	s.round(0)
	s.round(0)
	s.round(0) // 3's slot has been judged as kept
	s.list(1, 4, 3, 2)
	s.cycles(3)
	s.want("one ceases to send just as the ring changes")
}
