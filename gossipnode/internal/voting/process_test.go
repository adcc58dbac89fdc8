package voting

import (
	"math"
	"sort"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
)

// A process that steps over the highest accepted generation must not stay ignored.
func TestLimitOnGenerationsRises(t *testing.T) {
	for _, spec := range []protocol.Spec{catalog.LibrarySchedule, library} {
		n := deciding(t, catalog.DefaultParameters(spec))
		highest := int32(sort.Search(math.MaxInt32, func(g int) bool { return n.TooFarAhead(int32(g)) }) - 1)
		if n.TooFarAhead(int32(began.AddDate(1, 0, 0).Unix())) || !n.TooFarAhead(highest+1) {
			t.Errorf("%s accepts generations up to %v", spec.Name, time.Unix(int64(highest), 0))
		}
		n.Step(began.Add(16*time.Second), protocol.Tick{})
		if n.TooFarAhead(highest+1) || !n.TooFarAhead(math.MaxInt32) {
			t.Errorf("%s: after 16 s the limit is still %d, or is gone", spec.Name, highest)
		}
	}
}
