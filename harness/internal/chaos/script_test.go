package chaos

import (
	"fmt"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// A script has the usual intervals, network and clocks. All other settings are those of its plan.
func TestAScriptStartsTheClusterOfItsPlan(t *testing.T) {
	for name, s := range map[string]Setup{
		"unaligned":        {Protocol: "rr"},
		"emission":         {Protocol: "brr", Aligned: true, Freshness: protocol.Emission},
		"phi":              {Protocol: "brr", Detector: detector.Settings{Rule: detector.Phi, Threshold: 2}},
		"vote":             {Protocol: "brr", Agree: true, Quorum: 3},
		"vote, no monitor": {Protocol: "brr", Agree: true, Alone: true, Quorum: 3},
		"library":          {Protocol: "library", Aligned: true, Quorum: 3},
		"swim":             {Protocol: "swim", Aligned: true},
	} {
		s.Seed, s.Nodes, s.Timing = 7, 5, protocol.DefaultTiming()
		s.Peers.Delay, s.Servers.Delay = sim.DefaultDelay(), sim.DefaultDelay()
		p, err := Start(s, Patience{})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		o := scenario.DefaultOptions()
		o.Backend, o.Agree = sim.Backend{}, s.Agree
		c, ok := o.Planned([]byte(p.writer.script()))
		settings := func(p catalog.Parameters) string {
			return fmt.Sprint(p.Protocol.Name, p.Aligned, p.Freshness, p.Detector, p.Voting)
		}
		want := p.world.Config()
		if !ok || c.Nodes != want.Nodes || c.Seed != want.Seed || c.Judges != want.Judges ||
			settings(c.Parameters) != settings(want.Parameters) {
			t.Errorf("%s: the script %q does not start the cluster of %+v", name, p.writer.script(), s)
		}
	}
}
