package needs

import (
	"runtime/debug"
	"slices"
	"testing"
)

// Unraced is the value of the attribute [LeftTo] for a test that the runner must repeat without the race detector.
const Unraced = "a run without -race"

// NoRaceDetector skips the test under the race detector. The mage targets then run it without.
//
// It is for long simulations. The detector makes them ten times as slow, and can itself crash in one with many
// members: see https://go.dev/issue/78156.
func NoRaceDetector(tb testing.TB) {
	tb.Helper()
	info, ok := debug.ReadBuildInfo()
	if ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		tb.Attr(LeftTo, Unraced)
		tb.Skip("is too slow with the race detector: runs without -race")
	}
}
