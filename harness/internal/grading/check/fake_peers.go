package check

import (
	"slices"
	"strconv"
	"time"

	"gossiprpc/harness/internal/grading/check/judge"
	"gossiprpc/internal/gossip"
)

// fakePeer is a node that the check plays.
type fakePeer struct {
	name       string
	address    gossip.Address
	generation int32
	first      int32 // its heartbeat when the stage began
	shaken     bool  // it has greeted the program
	// frozen is its heartbeat while it is silent or follows a script; 0: the heartbeat rises by itself.
	frozen int32
}

// addPeers adds peers with different generations and heartbeats.
func (s *stepEnvironment) addPeers(n int) error {
	for i := range n {
		p := &fakePeer{
			name: "peer" + strconv.Itoa(i+1), first: 10 + int32(s.draw.IntN(90)),
			generation: int32(s.began.Unix()) - 3600 + int32(s.draw.IntN(1800)),
		}
		a, err := s.listen(p.name)
		if err != nil {
			return err
		}
		p.address = a
		s.peers = append(s.peers, p)
		s.ring = append(s.ring, a)
	}
	return nil
}

// enter puts the program into the provider's list, at a place that the seed chooses.
func (s *stepEnvironment) enter() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ring = slices.Insert(s.ring, s.draw.IntN(len(s.ring)+1), s.address)
}

// members returns the provider's list.
func (s *stepEnvironment) members() []gossip.Address {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.ring)
}

func (s *stepEnvironment) peer(name string) *fakePeer {
	i := slices.IndexFunc(s.peers, func(p *fakePeer) bool { return p.name == name })
	return s.peers[i]
}

// beat returns a peer's heartbeat. The caller holds the lock.
func (s *stepEnvironment) beat(p *fakePeer) int32 {
	if p.frozen > 0 {
		return p.frozen
	}
	return p.first + int32(time.Since(s.began)/s.params.Timing.Heartbeat)
}

// digest returns what peers know of each other.
func (s *stepEnvironment) digest(of ...*fakePeer) gossip.Digest {
	s.mu.Lock()
	defer s.mu.Unlock()
	var entries []gossip.DigestEntry
	for _, p := range of {
		entries = append(entries, gossip.DigestEntry{
			Address: p.address, AppVersion: gossip.AppVersion, Generation: p.generation, Heartbeat: s.beat(p),
		})
	}
	return gossip.NewDigest(entries)
}

// states returns what peers know of each other, as handshakes tell it.
func (s *stepEnvironment) states(of ...*fakePeer) gossip.StateMap {
	var states []gossip.EndpointState
	for _, e := range s.digest(of...) {
		states = append(states, gossip.EndpointState{
			Address: e.Address, AppVersion: e.AppVersion, Generation: e.Generation, Heartbeat: e.Heartbeat,
			Status: gossip.StatusNormal, Updated: time.Now(),
		})
	}
	return gossip.NewStateMap(states)
}

// answer makes a peer answer the program's SYN and ACK, as the original does.
func (s *stepEnvironment) answer(p *fakePeer, m gossip.Message) {
	switch m := m.(type) {
	case gossip.Syn:
		s.tell(p, gossip.Ack{Wanted: []gossip.Address{s.address}, States: s.states(s.known(p)...)})
	case gossip.Ack:
		known := s.known(p)
		known = slices.DeleteFunc(known, func(k *fakePeer) bool { return !slices.Contains(m.Wanted, k.address) })
		s.tell(p, gossip.Ack2{States: s.states(known...)})
	}
}

// greet makes a peer send the program a SYN.
func (s *stepEnvironment) greet(p *fakePeer) {
	s.tell(p, gossip.Syn{ClusterID: gossip.ClusterID, Digest: s.digest(s.known(p)...)})
}

// known returns the peers that a peer knows, itself included.
func (s *stepEnvironment) known(p *fakePeer) []*fakePeer {
	if s.strangers {
		return []*fakePeer{p}
	}
	return slices.Clone(s.peers)
}

// names returns the addresses of all processes by name.
func (s *stepEnvironment) names() map[string]gossip.Address {
	s.mu.Lock()
	defer s.mu.Unlock()
	names := map[string]gossip.Address{judge.Node: s.address}
	for a, name := range s.servers {
		names[name] = a
	}
	return names
}

// live makes the peers gossip to the program until the stage ends. Each calls in the rounds in which its
// protocol says so; under random all call in each round. Rounds follow the wall clock.
func (s *stepEnvironment) live() {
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
func (s *stepEnvironment) due(round int64) []*fakePeer {
	if s.params.Protocol.Offset == nil {
		return s.speaking()
	}
	ring := s.members()
	n := len(ring)
	from := ring[(slices.Index(ring, s.address)+n-s.params.Protocol.Offset(round, n))%n]
	return slices.DeleteFunc(s.speaking(), func(p *fakePeer) bool { return p.address != from })
}

// speaking returns the peers that speak by themselves.
func (s *stepEnvironment) speaking() []*fakePeer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.peers), func(p *fakePeer) bool {
		return p.frozen > 0 || s.absent[p.name] != present
	})
}

// gossip makes a peer send the program its digest, after a handshake when they meet for the first time.
func (s *stepEnvironment) gossip(p *fakePeer) {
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
