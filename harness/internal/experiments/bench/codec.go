package bench

import (
	"context"
	_ "embed" // for bench.py
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	kolo "github.com/kolo/xmlrpc"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

//go:embed bench.py
var script string

// entries is how many nodes the measured call is about.
const entries = 32

// sampleCall is one receiveGossip call, in the form that each side needs.
type sampleCall struct {
	from     gossip.Address
	message  gossip.Gossip
	plain    map[string][]int // for kolo
	document []byte
}

func newSampleCall() sampleCall {
	s := sampleCall{from: "gossiprpc_node_1:5000", plain: map[string][]int{}}
	var digest []gossip.DigestEntry
	for i := range entries {
		e := gossip.DigestEntry{
			Address:    gossip.Address(fmt.Sprintf("gossiprpc_node_%d:5000", i+1)),
			AppVersion: 1, Generation: int32(1_795_000_000 + i), Heartbeat: int32(100 + i),
		}
		digest = append(digest, e)
		s.plain[string(e.Address)] = []int{int(e.AppVersion), int(e.Generation), int(e.Heartbeat)}
	}
	s.message = gossip.Gossip{Digest: gossip.NewDigest(digest)}
	s.document = wire.AppendMessage(nil, s.from, s.message)
	return s
}

// benchmarkFunc does one thing the given number of times, and returns the processor time that it took.
type benchmarkFunc func(times int) (time.Duration, error)

// here returns the work of calling once in this process. It includes garbage collection.
func here(once func() error) benchmarkFunc {
	return workOf(os.Getpid(), func(times int) (err error) {
		for i := 0; i < times && err == nil; i++ {
			err = once()
		}
		return err
	})
}

// decoding returns a function that reads a call as a node does, up to the message and its sender.
func (s sampleCall) decoding() func() error {
	receive := wire.NodeMethods(noopHandler{})["receiveGossip"]
	limits := xmlrpc.DefaultLimits()
	return func() error {
		_, call := xmlrpc.ReadCall(s.document, limits)
		if receive(&call) == nil {
			return errors.New("the call is not read straight")
		}
		return nil
	}
}

func (s sampleCall) encoding() func() error {
	var buffer []byte
	return func() error {
		buffer = wire.AppendMessage(buffer[:0], s.from, s.message)
		return nil
	}
}

func (s sampleCall) koloDecoding() error {
	var digest map[string][]int
	return kolo.Response(s.document).Unmarshal(&digest)
}

func (s sampleCall) koloEncoding() error {
	_, err := kolo.EncodeMethodCall("receiveGossip", s.plain, string(s.from))
	return err
}

// allocations returns how many allocations it takes to read one entry.
func (s sampleCall) allocations() float64 {
	decode := s.decoding()
	return testing.AllocsPerRun(200, func() { _ = decode() }) / entries // decoding was checked before
}

type noopHandler struct{}

func (noopHandler) Call(context.Context, machine.Request) (machine.Answer, error) {
	return machine.Answer{}, nil
}

// python measures Python's loads and dumps, in a process of their own.
type python struct{ *process }

func startPython(ctx context.Context) (python, error) {
	child, err := start(ctx, "python3", "-u", "-c", script)
	return python{child}, err
}

func (p python) work(what string, document []byte) benchmarkFunc {
	return func(times int) (time.Duration, error) {
		order, err := json.Marshal([]any{what, string(document), times})
		if err != nil {
			return 0, err
		}
		answer, err := p.Ask(string(order))
		if err != nil {
			return 0, errors.Join(err, p.end())
		}
		seconds := 0.0
		if _, err := fmt.Sscan(string(answer), &seconds); err != nil {
			return 0, fmt.Errorf("python3 says %q: %w", answer, err)
		}
		return time.Duration(seconds * float64(time.Second)), nil
	}
}
