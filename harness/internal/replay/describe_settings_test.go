package replay

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/recording"
)

// Records are sorted by name, so a node such as db1 comes before the monitor.
func TestTheMonitorsTimingCountsOnlyIfNoOtherIsKnown(t *testing.T) {
	record := func(kind recording.Kind, fail time.Duration) *processLifetime {
		settings := fmt.Appendf(nil, `{"timing":{"Heartbeat":1000000000,"Gossip":3000000000,"Fail":%d}}`, fail)
		return &processLifetime{header: recording.Header{Kind: kind, Settings: settings}}
	}
	monitor, node := record(recording.Monitor, 5*time.Second), record(recording.Node, 10*time.Second)
	provider := &processLifetime{header: recording.Header{Kind: recording.Provider, Settings: []byte("{}")}}
	for name, c := range map[string]struct {
		lives   []*processLifetime
		harness protocol.Timing
		want    float64
	}{
		"monitor":             {lives: []*processLifetime{monitor}, want: 5},
		"provider":            {lives: []*processLifetime{provider}, want: 10},
		"monitor, provider":   {lives: []*processLifetime{monitor, provider}, want: 5},
		"monitor, node":       {lives: []*processLifetime{monitor, node}, want: 10},
		"node, monitor":       {lives: []*processLifetime{node, monitor}, want: 10},
		"monitor and harness": {lives: []*processLifetime{monitor}, harness: protocol.DefaultTiming(), want: 10},
	} {
		var diary diaryReader
		diary.cluster.Timing = c.harness
		r := Run{folder: t.TempDir(), lives: c.lives}
		if about, _, err := r.about(t.Context(), &diary); err != nil || about.Fail != c.want {
			t.Errorf("%s: T_fail is %v s, error %v, want %v s", name, about.Fail, err, c.want)
		}
	}
}
