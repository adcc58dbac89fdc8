package sim

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/monitor/testcase"
)

// A real monitor learns the detection bound from the settings that its nodes report. Simulated nodes report none, so
// their monitor must be given each setting on which the bound depends.
func TestMonitorHasTheBoundOfItsNodes(t *testing.T) {
	changes := map[string]func(*Config){
		"defaults":  func(*Config) {},
		"phi":       func(c *Config) { c.Detector = detector.Settings{Rule: detector.Phi, Threshold: 2} },
		"unaligned": func(c *Config) { c.Aligned = false },
		"emission":  func(c *Config) { c.Freshness = protocol.Emission },
		"intervals": func(c *Config) { c.Timing.Gossip, c.Timing.Fail = time.Second, 20*time.Second },
	}
	for _, name := range []string{"random", "rr", "brr"} {
		for changed, change := range changes {
			t.Run(name+"/"+changed, func(t *testing.T) {
				c := config(t, name, 6)
				change(&c)
				w := newWorld(t, c)
				var got float64
				w.Observe(Hooks{Result: func(r testcase.Result) { got = r.Settings.Bound }})
				if !w.AwaitJoined(time.Minute) {
					t.Fatal("not joined within a minute")
				}
				w.Kill("node6")
				w.Type("1")
				want := c.DetectionBound(6, 1)
				if !w.RunUntil(func() bool { return got != 0 }, want) || got != want.Seconds() {
					t.Errorf("case 1 has the bound %g s, want %v", got, want)
				}
			})
		}
	}
}
