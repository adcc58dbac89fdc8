package protocol

import (
	"math"
	"testing"
	"time"
)

// A process that steps over the highest accepted generation must not stay ignored.
func TestLimitOnGenerationsRises(t *testing.T) {
	for _, spec := range []Spec{binaryRoundRobin, library} {
		n := deciding(t, DefaultParameters(spec))
		highest := int32(n.lastGeneration())
		if n.tooFarAhead(int32(began.AddDate(1, 0, 0).Unix())) || !n.tooFarAhead(highest+1) {
			t.Errorf("%s accepts generations up to %v", spec.Name, time.Unix(int64(highest), 0))
		}
		n.Step(began.Add(16*time.Second), Tick{})
		if n.tooFarAhead(highest+1) || !n.tooFarAhead(math.MaxInt32) {
			t.Errorf("%s: after 16 s the limit is %d, and it was %d", spec.Name, n.lastGeneration(), highest)
		}
	}
}
