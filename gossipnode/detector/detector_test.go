package detector_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/internal/gossip"
)

// TestTranscripts runs the peers of testdata with a T_fail of 10 s. Commands:
//
//	detector RULE [threshold=X]
//	heard PEER DURATION...       news of the peer ended these silences
//	forget PEER
//
// Each prints how long the peer, or an unknown one, may be silent.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var judge detector.Detector
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			peer := gossip.Address("unknown:1")
			switch d.Cmd {
			case "detector":
				var threshold *float64
				if d.HasArg("threshold") {
					threshold = new(float64)
					if _, err := fmt.Sscan(d.CmdArgs[1].Vals[0], threshold); err != nil {
						t.Fatal(err)
					}
				}
				s, err := detector.Choose(d.CmdArgs[0].Key, threshold)
				if err != nil {
					return err.Error() + "\n"
				}
				judge = s.New(10 * time.Second)
			case "heard":
				peer = gossip.Address(d.CmdArgs[0].Key)
				for _, a := range d.CmdArgs[1:] {
					silence, err := time.ParseDuration(a.Key)
					if err != nil {
						t.Fatal(err)
					}
					judge.Heard(peer, silence)
				}
			case "forget":
				peer = gossip.Address(d.CmdArgs[0].Key)
				judge.Forget(peer)
			default:
				d.Fatalf(t, "unknown command %q", d.Cmd)
			}
			return judge.Patience(peer).Round(10*time.Millisecond).String() + "\n"
		})
	})
}

// TestPhiFollowsTheNews checks, for random news, that phi has more patience with a higher threshold
// and with a slower peer, and never more than its longest silence.
func TestPhiFollowsTheNews(t *testing.T) {
	const fail = 2 * time.Second
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 2))
		threshold := detector.LeastThreshold + random.Float64()*4
		low := detector.Settings{Rule: detector.Phi, Threshold: threshold}
		high := detector.Settings{Rule: detector.Phi, Threshold: threshold + 1}
		a, b := low.New(fail), high.New(fail)
		for range random.IntN(200) {
			silence := random.N(fail)
			for _, judge := range []detector.Detector{a, b} {
				judge.Heard("quick:1", silence)
				judge.Heard("slow:1", fail+2*silence)
			}
		}
		quick, slow, most := a.Patience("quick:1"), a.Patience("slow:1"), low.Longest(fail)
		if b.Patience("quick:1") < quick || slow < quick || slow > most {
			t.Errorf("seed %d: %v for a quick peer, %v for a slow one (at most %v), %v at a higher threshold",
				seed, quick, slow, most, b.Patience("quick:1"))
		}
	}
}

func TestWrongSettingsAreRefused(t *testing.T) {
	for _, c := range []struct {
		rule      string
		threshold float64
		want      string
	}{
		{"phy", 0, `detector "phy": want timeout or phi`},
		{"phi", 0.4, "phi threshold 0.4: want 0.5 to 16"},
		{"phi", 17, "phi threshold 17: want 0.5 to 16"},
		{"timeout", 3, "phi threshold 3: only the detector phi has one"},
	} {
		threshold := &c.threshold
		if c.threshold == 0 {
			threshold = nil
		}
		if _, err := detector.Choose(c.rule, threshold); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s %g: %v, want %s", c.rule, c.threshold, err, c.want)
		}
	}
}
