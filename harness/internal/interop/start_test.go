package interop

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
)

// unstartable is a backend whose clusters do not start.
type unstartable struct{ Backend }

func (unstartable) Start(context.Context, harness.ClusterSpec) (harness.Cluster, error) {
	return nil, errors.New("the engine is busy")
}

// An error would stop the other runs too.
func TestAFailedStartIsUnknown(t *testing.T) {
	o := DefaultOptions()
	o.Runs, o.Start = t.TempDir(), func(m Mix) harness.Backend { return unstartable{Backend{Mix: m}} }
	for _, mix := range Mixes() {
		r, err := Run(t.Context(), o, mix, protocol.All()[0])
		if err != nil || r.Verdict != harness.Unknown || !strings.Contains(fmt.Sprint(r.Reasons), "engine is busy") ||
			!strings.HasPrefix(r.Folder, o.Runs) {
			t.Errorf("%s: %+v, %v; want unknown, with the reason and a folder", mix.Name, r, err)
		}
	}
}
