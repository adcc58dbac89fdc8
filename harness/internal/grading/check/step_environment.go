package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/backend/child"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/grading/check/judge"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// stepEnvironment is where one step takes place. It has the program, and plays all other processes.
type stepEnvironment struct {
	ctx    context.Context
	cancel context.CancelFunc
	params catalog.Parameters
	nodes  *usernode.Nodes
	draw   *rand.Rand
	log    string // file with the program's output
	mark   string // of the program, for [endStrays]
	client *xmlrpc.Client
	http   *http.Server
	work   sync.WaitGroup

	peers     []*fakePeer
	ring      []gossip.Address // the provider's list
	strangers bool             // the peers do not know each other
	address   gossip.Address   // of the program
	program   *child.Process
	began     time.Time

	mu       sync.Mutex
	servers  map[gossip.Address]string // names of the processes that the check plays
	messages []judge.Message
	texts    []string      // of the messages
	changed  chan struct{} // gets a value after each message

	absent map[string]unavailability // of the processes that the check plays, by name
	back   map[string]chan struct{}  // closed when an absent process returns
}

// failure is the error of a step that the program has not passed.
type failure struct{ Explanation }

func (f failure) Error() string { return f.Came }

// record keeps a message and returns its index.
func (s *stepEnvironment) record(m judge.Message, text string) int {
	s.mu.Lock()
	m.At = time.Since(s.began)
	s.messages, s.texts = append(s.messages, m), append(s.texts, text)
	i := len(s.messages) - 1
	s.mu.Unlock()
	s.wake()
	return i
}

// now returns the time since the program's start.
func (s *stepEnvironment) now() time.Duration { return time.Since(s.began) }

func (s *stepEnvironment) wake() {
	select {
	case s.changed <- struct{}{}:
	default: // await will look anyway
	}
}

// tell makes a peer send the program a message, and records how the call ends.
func (s *stepEnvironment) tell(from *fakePeer, m gossip.Message) {
	document := wire.AppendMessage(nil, from.address, m)
	method, args, err := xmlrpc.ParseCall(document, xmlrpc.DefaultLimits())
	if err != nil {
		panic(err) // the call is our own
	}
	_, text := s.read(document)
	i := s.record(judge.Message{
		From: from.name, To: judge.Node, Method: method, Open: true, Request: machine.Message{From: from.address, Message: m},
	}, text)
	v, err := s.client.Call(s.ctx, string(s.address), method, args...)
	s.mu.Lock()
	s.messages[i].Open = false
	s.messages[i].Refused = reason(err)
	if v.Kind != xmlrpc.Nil {
		s.messages[i].Returned = show(v, nil)
	}
	s.mu.Unlock()
	s.wake()
}

func (s *stepEnvironment) transcript() judge.Transcript {
	t := judge.Transcript{Parameters: s.params, Addresses: s.names(), Now: s.now()}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range s.ring {
		t.Ring = append(t.Ring, cmp.Or(s.servers[a], judge.Node))
	}
	t.Messages = slices.Clone(s.messages)
	return t
}

// Patience is added to the time that a step allows. If the program's heartbeats show that the machine is
// busy, it grows up to longest.
const (
	patience = 5 * time.Second
	longest  = 30 * time.Second
	look     = 50 * time.Millisecond // polling interval for what no message announces
)

// await waits until a judge has no complaint. within is how long that takes at most on an idle machine.
func (s *stepEnvironment) await(within time.Duration, j judge.Judge) error {
	began, tick := time.Now(), time.Tick(look)
	for {
		t := s.transcript()
		c := judge.Misuse(t)
		if c == nil {
			c = j(t)
		}
		if c == nil {
			return nil
		}
		if c.Final || s.late(t, began, within) {
			return s.fail(c)
		}
		select {
		case <-s.changed:
		case <-tick:
		case <-s.program.Ended:
			return s.ended()
		case <-s.ctx.Done():
			return context.Cause(s.ctx)
		}
	}
}

// late reports whether a wait is over. The program's own heartbeats are its clock, because they come
// late too when the machine is busy. A pause between them means that rounds have come late as well.
func (s *stepEnvironment) late(t judge.Transcript, began time.Time, within time.Duration) bool {
	waited, want, timing := time.Since(began), within+patience, s.params.Timing
	switch {
	case waited < want:
		return false
	case waited >= within+longest:
		return true
	}
	beats := judge.CountBeats(t, began.Sub(s.began))
	pause := judge.LongestPause(t, t.Now-10*timing.Gossip)
	return time.Duration(beats)*timing.Heartbeat >= want*3/4 && pause <= timing.Heartbeat+timing.Gossip/2
}

func (s *stepEnvironment) fail(c *judge.Complaint) error {
	return failure{Explanation{
		Expected: c.Expected, Came: c.Came, Hint: c.Hint, Messages: s.about(c), Output: s.output(),
	}}
}

func (s *stepEnvironment) ended() error {
	if s.reach() == nil {
		return errPortTaken
	}
	return s.fail(&judge.Complaint{
		Expected: "the program runs until it is killed",
		Came:     fmt.Sprintf("it has ended by itself after %.1f s: %v", time.Since(s.began).Seconds(), s.program.ProcessState),
		Hint:     "Its last output says why, if it has printed an error. It must not wait for input: there is none.",
	})
}

// Limits of what an explanation shows. The step's folder has everything.
const (
	mostMessages = 8
	mostLetters  = 160
)

// about returns the last messages that matter for a complaint.
func (s *stepEnvironment) about(c *judge.Complaint) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var lines []string
	for i, m := range s.messages {
		if c.Matters(m) {
			lines = append(lines, line(m, s.texts[i], mostLetters))
		}
	}
	return lines[max(0, len(lines)-mostMessages):]
}

// output returns the program's last lines.
func (s *stepEnvironment) output() string {
	lines, err := usernode.LastLines(s.log, 0)
	if err != nil {
		return "cannot be read: " + err.Error()
	}
	return strings.Join(lines, "\n")
}

// keep writes all messages to a file beside the program's output.
func (s *stepEnvironment) keep() error {
	var b strings.Builder
	for i, m := range s.messages {
		b.WriteString(line(m, s.texts[i], 1<<20) + "\n")
	}
	return os.WriteFile(strings.TrimSuffix(s.log, filepath.Ext(s.log))+".txt", []byte(b.String()), 0o644)
}

// close ends the program and all that the check plays.
func (s *stepEnvironment) close() error {
	s.cancel()
	var errStrays error
	if s.program != nil {
		_ = s.program.Signal(os.Kill) // it may have ended by itself
		_ = s.program.End()           // killed, as it should be
		errStrays = endStrays(s.mark)
	}
	err := errors.Join(errStrays, s.http.Close())
	s.work.Wait()
	s.client.Close()
	return errors.Join(err, s.keep())
}
