package check

import (
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/grading/check/judge"
	"gossiprpc/internal/gossip"
)

// ladder has all steps in order.
var ladder = []step{
	{
		title: "starts, registers and sends heartbeats", peers: 1, run: registers,
		usual: func(t protocol.Timing) time.Duration { return time.Second + 5*t.Heartbeat },
	},
	{
		title: "answers SYN with ACK, and ACK with ACK2", peers: 2, run: shakesHands,
		usual: func(t protocol.Timing) time.Duration { return time.Second + t.Heartbeat },
	},
	{
		title: "gossips in rounds, to the targets of its protocol", peers: 7, run: gossips,
		usual: func(t protocol.Timing) time.Duration { return time.Second + 12*t.Gossip },
	},
	{
		title: "merges what it hears", peers: 4, run: merges,
		usual: func(t protocol.Timing) time.Duration { return time.Second + 12*t.Gossip },
	},
	{
		title: "suspects a silent node after T_fail, and clears it", peers: 4, run: suspects,
		usual: func(t protocol.Timing) time.Duration { return time.Second + t.Fail + 10*t.Gossip },
	},
	{
		title: "survives a dead seed, a slow peer and other troubles", peers: 4, run: survives,
		usual: func(t protocol.Timing) time.Duration { return time.Second + 15*t.Gossip },
	},
	{
		title: "whole clusters of it pass the three test cases",
		usual: func(t protocol.Timing) time.Duration { return 6 * (5*time.Second + 20*t.Gossip) },
	},
}

// registers is step 1.
func registers(s *stepEnvironment) error {
	if err := s.start(); err != nil {
		return err
	}
	return s.await(10*s.params.Timing.Heartbeat, judge.Beats)
}

// shakesHands is step 2. The program greets the seed, and a stranger greets the program.
func shakesHands(s *stepEnvironment) error {
	s.strangers = true
	if err := s.join(); err != nil {
		return err
	}
	if err := s.await(2*s.params.Timing.Gossip, judge.AnswersAck); err != nil {
		return err
	}
	stranger := s.peers[1]
	s.work.Go(func() { s.greet(stranger) })
	return s.await(2*s.params.Timing.Gossip, judge.AnswersSyn(stranger.name))
}

// join starts the program and waits until it has greeted its seed.
func (s *stepEnvironment) join() error {
	if err := s.start(); err != nil {
		return err
	}
	if err := s.listens(); err != nil {
		return err
	}
	return s.await(2*s.params.Timing.Gossip, judge.Greets)
}

// gossips is step 3.
func gossips(s *stepEnvironment) error {
	if err := s.join(); err != nil {
		return err
	}
	s.work.Go(s.live)
	if err := s.await(25*s.params.Timing.Gossip, judge.Rounds); err != nil {
		return err
	}
	return s.await(0, judge.Rises)
}

// merges is step 4. A peer tells the program news of another one: first new ones, then old ones.
func merges(s *stepEnvironment) error {
	if err := s.join(); err != nil {
		return err
	}
	s.work.Go(s.live)
	of := s.peers[2]
	restarted := judge.Version{Generation: of.generation + 100, Heartbeat: 3}
	for _, n := range []struct {
		what, rule string
		version    judge.Version
		known      judge.Version // newer than the news; zero: the news are newer
	}{
		{
			what: "its heartbeat for the first time", version: judge.Version{Generation: of.generation, Heartbeat: 1000},
			rule: "A node learns each unknown name in a digest. Of a known one it takes the higher heartbeat.",
		},
		{
			what: "a higher heartbeat", version: judge.Version{Generation: of.generation, Heartbeat: 1005},
			rule: "Of two entries with the same generation the higher heartbeat wins.",
		},
		{
			what: "a lower heartbeat", version: judge.Version{Generation: of.generation, Heartbeat: 998},
			known: judge.Version{Generation: of.generation, Heartbeat: 1005},
			rule:  "Old news come late, by way of other nodes. A lower heartbeat of the same generation changes nothing.",
		},
		{
			what: "a higher generation with a lower heartbeat", version: restarted,
			rule: "A node that was restarted has a higher generation, and counts its heartbeats anew. The higher generation wins.",
		},
		{
			what: "its old generation with a higher heartbeat", known: restarted,
			version: judge.Version{Generation: of.generation, Heartbeat: 2000},
			rule:    "Compare generations first. Heartbeats count only if the generations are the same.",
		},
	} {
		news := s.spread(of, n.version, n.what, n.rule)
		j := judge.Adopts(news)
		if n.known != (judge.Version{}) {
			j = judge.Keeps(news, n.known)
		}
		if err := s.await(6*s.params.Timing.Gossip, j); err != nil {
			return err
		}
	}
	return nil
}

// spread makes the seed tell the program a version of another peer, which itself is silent from then on.
func (s *stepEnvironment) spread(of *fakePeer, v judge.Version, what, rule string) judge.News {
	s.mu.Lock()
	of.generation, of.frozen = v.Generation, v.Heartbeat
	s.mu.Unlock()
	s.tell(s.peers[0], gossip.Gossip{Digest: s.digest(s.peers[0], of)})
	return judge.News{Of: of.name, Version: v, What: what, Told: s.now(), Rule: rule}
}

// suspects is step 5. A peer falls silent, and comes back.
func suspects(s *stepEnvironment) error {
	if err := s.join(); err != nil {
		return err
	}
	s.work.Go(s.live)
	timing := s.params.Timing
	if err := s.await(10*timing.Gossip, judge.Hears); err != nil {
		return err
	}
	silent := s.peers[1+s.draw.IntN(len(s.peers)-1)]
	if s.params.Protocol.Hearsay(false) { // else the others go on relaying news of it, which must not count
		s.mu.Lock()
		silent.frozen = s.beat(silent)
		s.mu.Unlock()
	}
	s.set(silent.name, dead)
	if err := s.await(timing.Fail+3*timing.Gossip, judge.Suspects(silent.name, s.now())); err != nil {
		return err
	}
	s.mu.Lock()
	silent.frozen = 0
	s.mu.Unlock()
	s.set(silent.name, present)
	back := s.now()
	s.gossip(silent)
	return s.await(3*timing.Gossip, judge.Clears(silent.name, back))
}
