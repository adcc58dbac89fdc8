package member

import (
	"cmp"
	"testing"
	"time"

	"gossiprpc/gossipnode/process"
)

// TestTimeoutsAreThoseOfTheNodeProgram compares each way of setting the three timeouts with "gossipnode --protocol
// library", which the harness runs too, and with release 1.2.0.
func TestTimeoutsAreThoseOfTheNodeProgram(t *testing.T) {
	const s = time.Second
	for _, fail := range []time.Duration{0, s, 3 * s, 10 * time.Hour} {
		for _, outage := range []time.Duration{0, 4 * s, 20 * s} {
			for _, stall := range []time.Duration{0, 4 * s, 30 * s} {
				c := Config{Name: "a:1", Fail: fail, Outage: outage, Stall: stall}
				oldStall := cmp.Or(stall, max(cmp.Or(fail, 6*s), outage))
				oldOutage := cmp.Or(outage, stall, fail, 2500*time.Millisecond)
				valid := fail <= oldOutage && oldOutage <= oldStall
				if err := c.Validate(); (err == nil) != valid {
					t.Errorf("Fail %v, Outage %v, Stall %v: %v, want valid: %t", fail, outage, stall, err, valid)
				}
				got := c.node()
				want := process.Config{Protocol: "library", Timing: c.timing(), Stall: stall, Outage: outage}.Resolved()
				if valid && (got.Stall != want.Stall || got.Outage != want.Outage || got.Stall < oldStall || got.Outage < oldOutage) {
					t.Errorf("Fail %v, Outage %v, Stall %v: got %v and %v, want %v and %v, and at least %v and %v",
						fail, outage, stall, got.Outage, got.Stall, want.Outage, want.Stall, oldOutage, oldStall)
				}
			}
		}
	}
}
