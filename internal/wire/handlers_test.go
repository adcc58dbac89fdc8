package wire

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"testing"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// recorder is a node, a monitor and a provider. It records the requests it gets and answers with
// the values that the test has set.
type recorder struct {
	mu   sync.Mutex
	told []string

	from    gossip.Address
	message gossip.Message
	states  gossip.StateMap
	vector  gossip.FaultVector

	err        error
	protocol   gossip.ProtocolNumber
	members    []gossip.Address
	mapping    map[gossip.Address]int
	matrix     [][]int
	faults     []int
	live, dead []gossip.Address
	results    string
}

func (r *recorder) note(format string, args ...any) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.told = append(r.told, fmt.Sprintf(format, args...))
	return r.err
}

func (r *recorder) Call(_ context.Context, q machine.Request) (machine.Answer, error) {
	answer := machine.Answer{Protocol: r.protocol, Addresses: r.members}
	if s, ok := q.(machine.Settings); ok {
		answer.Rival = machine.Rival{Process: s.Rival, Runs: s.Answered}
	}
	return answer, r.take(q)
}

func (r *recorder) take(q machine.Request) error {
	switch q := q.(type) {
	case machine.Message:
		r.from, r.message = q.From, q.Message
		return r.note("%s from %s", q.Message.Kind(), q.From)
	case machine.Register:
		if q.Age != 0 {
			return r.note("register %s from %v", q.Node, q.Origin)
		}
		return r.note("register %s", q.Node)
	case machine.Heartbeat:
		if q.Age != 0 {
			return r.note("heartbeat %s from %v", q.Node, q.Origin)
		}
		return r.note("heartbeat %s", q.Node)
	case machine.States:
		r.states = q.Map
		return r.note("states of %s, %d messages", q.Node, q.Messages)
	case machine.Suspects:
		r.vector = q.Vector
		return r.note("suspects of %s, generation %d", q.Node, q.Generation)
	case machine.Traffic:
		return r.note("traffic of %s: %d", q.Node, q.Bytes)
	case machine.Report:
		err := r.note("report of %s", q.Node)
		for _, part := range q.Parts() {
			if _, beats := part.(machine.Heartbeat); !beats {
				err = errors.Join(err, r.take(part))
			}
		}
		return err
	case machine.Join:
		return r.note("join %s", q.Node)
	case machine.Settings:
		return r.note("%+v", q)
	}
	return r.err // the error for a query
}

func (r *recorder) Mapping(context.Context) (map[gossip.Address]int, error) { return r.mapping, r.err }

func (r *recorder) SuspectMatrix(context.Context) ([][]int, error) { return r.matrix, r.err }

func (r *recorder) FaultVector(context.Context) ([]int, error) { return r.faults, r.err }

func (r *recorder) AliveDead(context.Context) (live, dead []gossip.Address, err error) {
	return r.live, r.dead, r.err
}
func (r *recorder) Results(context.Context) (string, error) { return r.results, r.err }

// serve serves the methods on loopback until the test ends.
func serve(t *testing.T, m xmlrpc.Methods) (hostport string, c *xmlrpc.Client) {
	t.Helper()
	o := xmlrpc.DefaultServerOptions()
	o.Logger = slog.New(slog.DiscardHandler)
	return xmlrpctest.Serve(t, m, o), xmlrpctest.NewClient(t, xmlrpc.DefaultClientOptions())
}

// answering returns a method that answers with the current value of v.
func answering(v *xmlrpc.Value) xmlrpc.Method {
	return xmlrpc.Func(func(context.Context, []xmlrpc.Value) (xmlrpc.Value, error) { return *v, nil })
}

// TestBodyLimits checks that only calls whose size depends on the number of nodes may be large.
func TestBodyLimits(t *testing.T) {
	for method, want := range map[string]int64{
		acceptSyn: 0, acceptAck: 0, acceptAck2: 0, receiveGossip: 0, sendEpStateMap: 0, receiveStateMap: 0,
		updateSuspectMatrix: 0, setheartbeatTime: 8 << 10, setMapping: 8 << 10, "unknown": 8 << 10,
		receiveMatrix: 0, receiveProbe: 32 << 10,
	} {
		if got := BodyLimit(method); got != want {
			t.Errorf("%s may have %d bytes, want %d", method, got, want)
		}
	}
}

// allocated returns the bytes that a function allocates, as the mean of 100 calls.
func allocated(do func()) int {
	const calls = 100
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range calls {
		do()
	}
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc-before.TotalAlloc) / calls
}

// TestReadingASmallCallIsCheap checks that memory is allocated for as many entries as the document
// can hold, not for the maximum number.
func TestReadingASmallCallIsCheap(t *testing.T) {
	digest := gossip.NewDigest([]gossip.DigestEntry{{Address: "a:1", AppVersion: 1, Generation: 1, Heartbeat: 1}})
	for _, f := range []entryEncoding{plain, terse} {
		document := f.appendCall(nil, machine.Message{From: "b:1", Message: gossip.Gossip{Digest: digest}})
		got := allocated(func() {
			_, c := xmlrpc.ReadCall(document, xmlrpc.DefaultLimits())
			if m := f.gossip(reader{&c}); m == nil || c.End() != nil {
				t.Fatal("not read straight")
			}
		})
		if most := 4 * len(document); got == 0 || got > most {
			t.Errorf("%d bytes to read a call of %d, want at most %d", got, len(document), most)
		}
	}
}
