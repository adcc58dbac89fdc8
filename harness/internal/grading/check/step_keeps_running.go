package check

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"

	"gossiprpc/harness/internal/grading/check/judge"
	"gossiprpc/internal/gossip"
)

// survives is step 6. The troubles come one after the other, and the same process must survive them all.
func survives(s *stepEnvironment) error {
	if err := s.survivesDeadSeed(); err != nil {
		return err
	}
	for _, trouble := range []func(*stepEnvironment) (judge.Trouble, error){noXML, manyEntries, slowPeer, monitorRestarts} {
		t, err := trouble(s)
		if err != nil {
			return err
		}
		if err := s.await(4*s.params.Timing.Gossip, judge.Survives(t)); err != nil {
			return err
		}
	}
	return nil
}

// survivesDeadSeed starts the program with a seed that does not answer. Then the other peers greet the program.
func (s *stepEnvironment) survivesDeadSeed() error {
	seed, timing := s.peers[0], s.params.Timing
	s.set(seed.name, dead)
	if err := s.start(); err != nil {
		return err
	}
	if err := s.listens(); err != nil {
		return err
	}
	const hint = "Catch the errors of each call. A node whose seed does not answer waits until others greet it."
	if err := s.await(2*timing.Gossip, judge.Tries(0, 1, hint, seed.name)); err != nil {
		return err
	}
	t := judge.Trouble{What: "the seed does not answer", Since: s.now(), Alone: true, Hint: hint}
	if err := s.await(3*timing.Gossip, judge.Survives(t)); err != nil {
		return err
	}
	s.work.Go(s.live)
	t.What, t.Since, t.Alone = "the seed does not answer, and others have greeted the node", s.now(), false
	return s.await(6*timing.Gossip, judge.Survives(t))
}

// noXML sends the program bytes that are no XML: in an HTTP request, and without one.
func noXML(s *stepEnvironment) (judge.Trouble, error) {
	t := judge.Trouble{
		What: "somebody sends it bytes that are no XML", Since: s.now(),
		Hint: "The server must answer such a call with an error, and go on.",
	}
	garbage := []byte("\x00\xff<methodCall><methodName>acceptSyn</params>")
	ctx, cancel := context.WithTimeout(s.ctx, longest)
	defer cancel()
	url := "http://" + string(s.address) + "/RPC2"
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(garbage))
	if err != nil {
		return t, err
	}
	request.Header.Set("Content-Type", "text/xml")
	request.Close = true
	if response, err := http.DefaultClient.Do(request); err == nil { // the program may also hang up
		_, _ = io.Copy(io.Discard, io.LimitReader(response.Body, 1<<20))
		_ = response.Body.Close()
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", string(s.address))
	if err != nil {
		return t, nil // it does not listen any more, which the judge will notice
	}
	_, _ = conn.Write(garbage) // the program may hang up
	return t, conn.Close()
}

const entries = 10_000

// manyEntries asks the program for the states of many nodes that it does not know.
func manyEntries(s *stepEnvironment) (judge.Trouble, error) {
	t := judge.Trouble{
		What: fmt.Sprintf("a peer asks for the states of %d unknown nodes", entries), Since: s.now(),
		Hint: "Leave out what the node does not know. Does a lock stay closed after an error?",
	}
	wanted := make([]gossip.Address, entries)
	for i := range wanted {
		wanted[i] = gossip.Address(fmt.Sprintf("unknown%d:5000", i))
	}
	from := s.peers[1]
	s.tell(from, gossip.Ack{Wanted: wanted, States: s.states(from)})
	return t, nil
}

// slowPeer makes a peer accept the call of a round and never answer it. Other calls, such as an ACK, can come from
// other threads, and say nothing about the rounds.
func slowPeer(s *stepEnvironment) (judge.Trouble, error) {
	t := judge.Trouble{
		What: "a peer accepts a call and does not answer it",
		Hint: "Each call needs a timeout, shorter than {fail}, and heartbeats a thread of their own.",
	}
	var names []string
	for _, p := range s.peers {
		names = append(names, p.name)
		s.set(p.name, hanging)
	}
	var called string
	tries := judge.Tries(s.now(), 1, t.Hint, names...)
	err := s.await(4*s.params.Timing.Gossip, func(seen judge.Transcript) *judge.Complaint {
		seen.Messages = slices.DeleteFunc(slices.Clone(seen.Messages), func(m judge.Message) bool { return !lostRound(m) })
		if n := len(seen.Messages); n > 0 {
			called = seen.Messages[n-1].To
		}
		return tries(seen)
	})
	t.Since = s.now()
	for _, name := range names {
		if name != called {
			s.set(name, present)
		}
	}
	return t, err
}

// lostRound reports whether a message is the call of a round that got no answer.
func lostRound(m judge.Message) bool {
	return m.Lost && (m.Method == "acceptSyn" || m.Method == "receiveGossip")
}

// monitorRestarts takes the monitor away for several heartbeats.
func monitorRestarts(s *stepEnvironment) (judge.Trouble, error) {
	t := judge.Trouble{
		What: "the monitor was away and is back",
		Hint: "Catch the errors of each call to the monitor, and try again with the next heartbeat.",
	}
	s.set(judge.Monitor, dead)
	err := s.await(10*s.params.Timing.Heartbeat, judge.Tries(s.now(), 4, t.Hint, judge.Monitor))
	s.set(judge.Monitor, present)
	t.Since = s.now()
	return t, err
}
