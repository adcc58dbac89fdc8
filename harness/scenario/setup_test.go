package scenario

import (
	"testing"

	"gossiprpc/gossipnode/detector"
)

func TestTheOptionDetectorKeepsAThresholdThatIsSet(t *testing.T) {
	set := detector.Settings{Rule: detector.Phi, Threshold: 3}
	for _, c := range []struct {
		set          detector.Settings
		option, want string
	}{{set, "phi", "phi 3"}, {set, "phi:1.5", "phi 1.5"}, {set, "timeout", "timeout"}, {option: "phi", want: "phi 2"}} {
		o := DefaultOptions()
		o.Detector = c.set
		if got, ok := o.Planned([]byte("cluster 4 brr detector=" + c.option)); !ok || got.Detector.String() != c.want {
			t.Errorf("%v with %s: %v (accepted: %t), want %s", c.set, c.option, got.Detector, ok, c.want)
		}
	}
}
