package testcase_test

import (
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/monitor/testcase"
)

// TestDeadBeforeTheMonitor checks that a node that died before the monitor started is no victim of a test case.
// The monitor knows it only from others, so its name may be invented.
func TestDeadBeforeTheMonitor(t *testing.T) {
	s := consensus.New(10 * time.Second)
	s.SetBound(func(int, int) time.Duration { return 20 * time.Second })
	now := time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)
	for range 60 {
		now = now.Add(time.Second)
		for _, a := range []gossip.Address{"a:1", "b:1", "c:1"} {
			s.Step(now, machine.Heartbeat{Node: a})
			s.Step(now, machine.Suspects{Node: a, Vector: gossip.FaultVector{{Address: "dead:1", Suspected: true}}})
		}
	}
	if n, known := s.Node("dead:1"); !known || !n.Failed {
		t.Fatalf("known %v, %+v, want a failed node", known, n)
	}
	for _, c := range []testcase.Case{testcase.Single, testcase.Simultaneous} {
		run := testcase.Begin(now, c, s, &testcase.Memory{}, setup())
		if got, over := run.Check(now, s); over {
			t.Errorf("case %d ended with %v", c, got.Victims)
		}
		if got := run.Waiting(s, 0); !strings.Contains(got, "dead:1: failed, but does not count") {
			t.Errorf("case %d waits without a reason: %s", c, got)
		}
	}
}
