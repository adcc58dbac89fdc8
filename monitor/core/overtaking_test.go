package core

import (
	"testing"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// A heartbeat that overtakes a registration shows a restart only if its process is younger than the node's silence.
func TestAHeartbeatsAgeTellsARestartFromAFalseFailure(t *testing.T) {
	const silence = 90 * time.Second
	for age, want := range map[time.Duration]int64{0: 1, time.Second: 0, silence - time.Second: 0, silence + time.Second: 1} {
		c, err := New(DefaultConfig())
		if err != nil {
			t.Fatal(err)
		}
		start := time.Unix(1_800_000_000, 0)
		call := func(at time.Duration, r machine.Request) { c.Step(start.Add(at), machine.Called{Request: r}) }
		call(0, machine.Heartbeat{Node: "a:1"})
		for at := time.Duration(0); at < silence; at += time.Second {
			call(at, machine.Heartbeat{Node: "b:1"})
			call(at, machine.Suspects{Node: "b:1", Vector: gossip.FaultVector{{Address: "a:1", Suspected: true}}})
		}
		call(silence, machine.Heartbeat{Node: "a:1", Age: age})
		n, _ := c.State().Node("a:1")
		if got := c.State().Totals().FalseFailures; n.FailedAt.IsZero() || n.Failed || got != want {
			t.Errorf("age %v: %d false failures, want a withdrawn verdict and %d; the node is %+v", age, got, want, n)
		}
	}
}
