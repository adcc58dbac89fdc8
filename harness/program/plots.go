//go:build !light

package program

import (
	detectors "gossiprpc/harness/measure/compare"
	"gossiprpc/harness/measure/sweep"
)

// The tag light leaves measurements out, because their plots need large packages.
func init() { contest, sweepTask = detectors.Run, sweep.Run }
