package sim_test

import (
	"testing"
	"time"

	"gossiprpc/harness/sim"
)

// On a slow network, members of the library skip rounds. They may then go quiet before they have called each target.
func TestTheLibrarySettlesOnASlowNetwork(t *testing.T) {
	slow := sim.Delay{Shape: sim.Uniform, Low: time.Millisecond, High: 200 * time.Millisecond}
	for seed := range uint64(12) {
		o := options(t, "library", 13)
		o.Seed, o.Unrecorded = 415+seed, true
		o.Backend = sim.Backend{Configure: func(c *sim.Config) { c.Peers.Delay = slow }}
		runScript(t, o, "settle.txt", "cluster 13 library\nawait settled\nexpect alive others\n")
	}
}
