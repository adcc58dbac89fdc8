package detectorcheck

import (
	"testing"

	"gossiprpc/gossipnode/catalog"
)

// TestShippedDetectorsPass has the detectors that come with the program. harness/e2e/calibration has broken ones.
func TestShippedDetectorsPass(t *testing.T) {
	for _, name := range []string{"all-to-all", "classic", "swim", "swim+2002", "library"} {
		spec, err := catalog.Parse(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := Examine(t.Context(), catalog.DefaultParameters(spec), true); err != nil || Applies(spec) {
			t.Errorf("%s: %v; counts as a user's detector: %v", name, err, Applies(spec))
		}
		if d := diagnose(t.Context(), catalog.DefaultParameters(spec), true); d != (Defect{}) {
			t.Error(d.Explanation)
		}
	}
}
