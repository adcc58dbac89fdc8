package wire

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// TestEveryRequestHasItsCall checks that each type of request reaches the other side.
func TestEveryRequestHasItsCall(t *testing.T) {
	r := &recorder{protocol: 4, members: []gossip.Address{"b:1"}, mapping: map[gossip.Address]int{"b:1": 0, "a:1": 1}}
	reports := NodeMethods(r)
	maps.Copy(reports, MonitorMethods(r))
	monitor, c := serve(t, reports)
	provider, _ := serve(t, ProviderMethods(r))
	for _, call := range []struct {
		request machine.Request
		told    string
		answer  machine.Answer
	}{
		{machine.Message{From: "n:1", Message: gossip.Ack2{}}, "ACK2 from n:1", machine.Answer{}},
		{machine.Register{Node: "n:1"}, "register n:1", machine.Answer{}},
		{machine.Register{Node: "n:1", Age: 2 * time.Second}, "register n:1 from {2s 0}", machine.Answer{}},
		{machine.Heartbeat{Node: "n:1"}, "heartbeat n:1", machine.Answer{}},
		{
			machine.Heartbeat{Node: "n:1", Age: 61500 * time.Millisecond, Generation: 1800000000},
			"heartbeat n:1 from {1m1.5s 1800000000}",
			machine.Answer{},
		},
		{machine.States{Node: "n:1", Messages: 3}, "states of n:1, 3 messages", machine.Answer{}},
		{machine.Suspects{Node: "n:1", Generation: 5}, "suspects of n:1, generation 5", machine.Answer{}},
		{machine.Traffic{Node: "n:1", Bytes: 7}, "traffic of n:1: 7", machine.Answer{}},
		{
			settingsOf("n:1"), fmt.Sprintf("%+v", settingsOf("n:1")),
			machine.Answer{Rival: machine.Rival{Process: "process 8 on b", Runs: true}},
		},
		{machine.Report{Node: "n:1"}, "report of n:1", machine.Answer{}},
		{machine.Mapping{}, "", machine.Answer{Addresses: []gossip.Address{"b:1", "a:1"}}},
		{machine.Join{Node: "n:1"}, "join n:1", machine.Answer{Protocol: 4}},
		{machine.Members{}, "", machine.Answer{Addresses: []gossip.Address{"b:1"}}},
		{machine.Protocol{}, "", machine.Answer{Protocol: 4}},
	} {
		r.told = nil
		to := monitor
		switch call.request.(type) {
		case machine.Join, machine.Members, machine.Protocol:
			to = provider
		}
		answer, err := Do(t.Context(), c, gossip.Address(to), call.request)
		told := strings.Join(r.told, "; ")
		if err != nil || !strings.EqualFold(told, call.told) || same(call.answer, answer) != "" {
			t.Errorf("%T: %v, told %q, answered %+v", call.request, err, told, answer)
		}
	}
	// The answer shows whether the process is a provider or a monitor.
	for to, want := range map[string]gossip.ProtocolNumber{monitor: 0, provider: 4} {
		for _, r := range []machine.Request{machine.Register{Node: "n:1"}, machine.Join{Node: "n:1"}} {
			if answer, err := Do(t.Context(), c, gossip.Address(to), r); err != nil || answer.Protocol != want {
				t.Errorf("%T: protocol %d, %v, want %d", r, answer.Protocol, err, want)
			}
		}
	}
	if _, err := Do(t.Context(), c, gossip.Address(monitor), nil); err == nil {
		t.Error("no error for no request")
	}
}

func settingsOf(node gossip.Address) machine.Settings {
	return machine.Settings{
		Node: node, Protocol: 3, Heartbeat: time.Second / 7, Gossip: 3 * time.Second, Fail: 10 * time.Second,
		Connected: true, Answered: true, Process: "process 7 on a", Rival: "process 8 on b",
	}
}

// TestSettingsAreChecked checks that a wrong value is answered with a fault that names it.
func TestSettingsAreChecked(t *testing.T) {
	r := &recorder{}
	monitor, c := serve(t, MonitorMethods(r))
	for want, change := range map[string]func(*machine.Settings){
		"settings[fail] is double 0":                                      func(s *machine.Settings) { s.Fail = 0 },
		"settings[gossip] is double 172800":                               func(s *machine.Settings) { s.Gossip = 48 * time.Hour },
		`..." of 129 bytes, want printable ASCII, at most 128 characters`: func(s *machine.Settings) { s.Process = strings.Repeat("p", 129) },
		`settings[rival] is string "a\nb", want printable ASCII`:          func(s *machine.Settings) { s.Rival = "a\nb" },
		"settings[phi] is double 17, want a double above 0, up to 16":     func(s *machine.Settings) { s.Phi = 17 },
		"address:": func(s *machine.Settings) { s.Node = "no port" },
	} {
		s := settingsOf("n:1")
		change(&s)
		if _, err := Do(t.Context(), c, gossip.Address(monitor), s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: error %v, want %q", s, err, want)
		}
	}
	if len(r.told) > 0 {
		t.Errorf("the monitor was told %q", r.told)
	}
	s := settingsOf("n:1")
	s.Rival = ""
	if answer, err := Do(t.Context(), c, gossip.Address(monitor), s); err != nil || answer.Rival != (machine.Rival{}) {
		t.Errorf("without a rival: %+v, %v", answer, err)
	}
}

// TestStatusArrivesAsItWas checks that a status is the same after encoding and decoding.
func TestStatusArrivesAsItWas(t *testing.T) {
	want := Status{
		Nodes: []NodeStatus{
			{Address: "a:1", Failed: true, HeartbeatAge: 90 * time.Second, Incarnation: 2, Suspecting: 3, Observers: 4, Missing: true, Trouble: "reaches no peer"},
			{Address: "b:1", Eligible: true, HeartbeatAge: -time.Second, Incarnation: 1},
		},
		Matrix: []gossip.Bits{{0b10}, {0}}, Running: "one", For: 1500 * time.Millisecond, Waiting: "w",
		Events: []string{"e", "f"}, Deaf: "deaf", Unwritten: "full",
		Returns: []gossip.Return{{Node: "a:1", Aware: []gossip.Address{"b:1"}, Unaware: []gossip.Address{"c:1"}}},
	}
	got, err := askStatus(t, want)
	if err != nil || same(want, got) != "" {
		t.Errorf("%v%s", err, same(want, got))
	}
	want.Matrix = []gossip.Bits{{0b10}}
	_, err = askStatus(t, want)
	if err == nil || !strings.Contains(err.Error(), "status[matrix] is base64, want 2 bytes in base64 for 2 nodes") {
		t.Errorf("a matrix of one row for two nodes: %v", err)
	}
	want.Nodes, want.Matrix = []NodeStatus{{Address: "no port"}}, nil
	if _, err := askStatus(t, want); err == nil || !strings.Contains(err.Error(), `bad address "no port"`) {
		t.Errorf("%v", err)
	}
}

// shown is a monitor with a fixed status.
type shown struct {
	*recorder
	status Status
}

func (s shown) Status(context.Context) (Status, error) { return s.status, nil }

func askStatus(t *testing.T, s Status) (Status, error) {
	t.Helper()
	hostport, c := serve(t, MonitorMethods(shown{&recorder{}, s}))
	return Monitor{c, hostport}.Status(t.Context())
}
