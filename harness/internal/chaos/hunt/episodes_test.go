package hunt

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/internal/needs"
)

// nodes returns the names of the nodes with the numbers from first to last.
func nodes(first, last int) (names []string) {
	for i := first; i <= last; i++ {
		names = append(names, fmt.Sprint("node", i))
	}
	return names
}

// TestEpisodes runs each episode by itself, with each detector whose nodes vote.
func TestEpisodes(t *testing.T) {
	needs.Seconds(t)
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		size int
		Fault
	}{
		"a leave between restarts":  {4, Fault{Kind: Bounce, Who: nodes(4, 4), Span: 400 * ms, How: "leave"}},
		"a crash between restarts":  {4, Fault{Kind: Bounce, Who: nodes(4, 4), Span: 400 * ms, How: "kill"}},
		"deaths during a pause":     {8, Fault{Kind: Absence, Who: nodes(1, 6), How: "pause"}},
		"deaths during a partition": {8, Fault{Kind: Absence, Who: nodes(1, 6), How: "partition"}},
		"survivors that restart":    {8, Fault{Kind: Absence, Who: nodes(1, 6), How: "pause", Number: 2}},
		"restarts in a partition":   {8, Fault{Kind: Absence, Who: nodes(1, 6), How: "partition", Number: 2}},
		"short-lived members":       {8, Fault{Kind: Churn, Who: nodes(1, 1), Number: 20, Span: 5 * time.Second}},
		"a leave while joining":     {4, Fault{Kind: Churn, Who: nodes(1, 1), Number: 20, Span: 5 * ms}},
		"most leave at once":        {32, Fault{Kind: Exodus, Who: nodes(5, 32)}},
		"one leaves":                {16, Fault{Kind: Exodus, Who: nodes(6, 6), At: 30 * time.Second}},
		"a restart while cut off":   {8, Fault{Kind: SmallSide, Who: nodes(6, 8), Span: ms, At: time.Second}},
		"most die at once":          {8, Fault{Kind: MostDie, Who: nodes(3, 8)}},
		"a joiner after deaths":     {8, Fault{Kind: Dwindle, Who: nodes(3, 8)}},
		"a crash loop":              {7, Fault{Kind: CrashLoop, Who: nodes(3, 7), Number: 3, Span: 300 * ms, At: time.Second}},
		"a long partition":          {8, Fault{Kind: LongSplit, Who: nodes(6, 8), At: time.Second}},
		"a rollout while cut off":   {8, Fault{Kind: LongSplit, Who: nodes(3, 4), Number: 2, Span: 15 * time.Second, At: time.Second}},
		"a clock a day ahead":       {4, Fault{Kind: WrongDate, Who: nodes(4, 4), Span: 25 * time.Hour}},
		"a clock a day behind":      {4, Fault{Kind: WrongDate, Who: nodes(4, 4), Span: -25 * time.Hour}},
	} {
		for _, detector := range append(slices.Clone(drawn), "library") {
			t.Run(name+"/"+detector, func(t *testing.T) {
				for seed, timing := range []protocol.Timing{protocol.LANTiming(), protocol.DefaultTiming()} {
					gossips := detector != "library"
					d := Draft{
						Episodes: []Fault{c.Fault},
						Seed:     uint64(seed), Protocol: detector, Nodes: c.size, Aligned: true, Timing: timing,
						Agree: gossips, Alone: gossips, Peers: Draw(0).Peers,
					}
					if f := runDraft(t, d).Failure; f != nil {
						t.Errorf("T_fail %v: %v", timing.Fail, f)
					}
				}
			})
		}
	}
}

// Episodes only add lines to a plan, so a seed finds all that it finds without them.
func TestEpisodesFollowAllOtherLines(t *testing.T) {
	undrawn := episodeKinds()
	for seed := range uint64(100) {
		d := DrawFor(seed, chaos.Detector{Protocol: "library"})
		whole := d.Plan().Lines
		for _, f := range d.Episodes {
			undrawn = slices.DeleteFunc(undrawn, func(k Kind) bool { return k == f.Kind })
		}
		d.Episodes = nil
		if short := d.Plan().Lines; !slices.Equal(whole[:len(short)], short) {
			t.Errorf("seed %d: %q does not begin with %q", seed, whole, short)
		}
		if monitored := DrawFor(seed, chaos.Detector{Judges: harness.MonitorAndNodes}); monitored.Episodes != nil {
			t.Errorf("seed %d has episodes with a monitor: %v", seed, monitored.Episodes)
		}
	}
	if len(undrawn) > 0 {
		t.Errorf("no seed has %v", undrawn)
	}
}
