package check

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// live makes the peers gossip to the program until the stage ends. Each calls in the rounds in which its
// protocol says so; under random all call in each round. Rounds follow the wall clock.
func (s *stage) live() {
	interval := s.params.Timing.Gossip
	for {
		round := time.Now().UnixNano()/int64(interval) + 1
		select {
		case <-time.After(time.Until(time.Unix(0, round*int64(interval)))):
		case <-s.ctx.Done():
			return
		}
		for _, p := range s.due(round) {
			s.work.Go(func() { s.gossip(p) })
		}
	}
}

// due returns the peers that call the program in a round.
func (s *stage) due(round int64) []*peer {
	if s.params.Protocol.Offset == nil {
		return s.speaking()
	}
	ring := s.members()
	n := len(ring)
	from := ring[(slices.Index(ring, s.address)+n-s.params.Protocol.Offset(round, n))%n]
	return slices.DeleteFunc(s.speaking(), func(p *peer) bool { return p.address != from })
}

// speaking returns the peers that speak by themselves.
func (s *stage) speaking() []*peer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.peers), func(p *peer) bool {
		return p.frozen > 0 || s.absent[p.name] != present
	})
}

// gossip makes a peer send the program its digest, after a handshake when they meet for the first time.
func (s *stage) gossip(p *peer) {
	s.mu.Lock()
	met := p.shaken
	p.shaken = true
	s.mu.Unlock()
	if !met {
		s.greet(p)
		return
	}
	s.tell(p, gossip.Gossip{Digest: s.digest(s.known(p)...)})
}
