package scenario

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
)

// faultless is like the backend compose. It notes whether a cluster was started.
type faultless struct{ signalless }

func (*faultless) Name() string { return "compose" }

func (*faultless) Cannot() []string { return []string{"partition", "cut", "loss"} }

func TestFaultsThatABackendLacksAreRefusedBeforeTheStart(t *testing.T) {
	for line, refused := range map[string]bool{
		"partition node1": true, "cut node1 node2": true, "loss 10%": true, "loss 10% from $LAST": true,
		"repeat 2 sleep 1s ; partition node1 ; heal": true, "slow node1 1s": true, "calls node1 node2 drop": true,
		"clock node1 1s": true, "network peers lose 1%": true, "distance node1 node2 1s": true, "ghosts 1": true,
		"[partition] partition node1": false, "[sim] slow node1 1s": false, "[!cut] stop\ncut node1 node2": false,
		"[!loss] skip\nloss 10%": false, "unplug node1": false, "pause node1": false, "heal": false,
	} {
		b, o := &faultless{}, SeededOptions()
		o.Backend, o.Runs, o.Nodes = b, t.TempDir(), 3
		_, err := Run(t.Context(), o, "a.txt", []byte("cluster 3 rr\nawait joined\n"+line+"\n"))
		if errors.Is(err, harness.ErrUnsupported) != refused || errors.Is(err, ErrScript) != refused || b.started == refused {
			t.Errorf("%q: %v, started: %t, want refused: %t", line, err, b.started, refused)
		}
	}
}

// filterless is like the backend docker on a kernel without nftables.
type filterless struct{ signalless }

func (*filterless) Name() string { return "docker" }

func (*filterless) Cannot() []string { return []string{"cut", "loss"} }

func TestALossOfPowerIsRefusedOnDockerWithoutAFilter(t *testing.T) {
	for _, c := range []struct {
		line           string
		power, refused bool
	}{
		{"unplug node1", false, true},
		{"repeat 2 unplug $LAST ; restart $LAST", false, true},
		{"kill node1", true, true},
		{"machines 2\nkill machine 2", false, true},
		{"machines 2\nkill node1,Machine2", false, true},
		{"machines 2\nkill node1", false, false},
		{"[unplug] unplug node1", false, false},
		{"pause node1", true, false},
	} {
		b, o := &filterless{}, SeededOptions()
		o.Backend, o.Runs, o.Nodes, o.Power = b, t.TempDir(), 3, c.power
		_, err := Run(t.Context(), o, "a.txt", []byte("cluster 3 rr\nawait joined\n"+c.line+"\n"))
		named := errors.Is(err, ErrScript) && strings.Contains(err.Error(), "nftables")
		if named != c.refused || b.started == c.refused {
			t.Errorf("%+v: %v, started: %t", c, err, b.started)
		}
	}
}

// outOfReach starts clusters whose monitor the harness can never ask.
type outOfReach struct{ *fakeBackend }

func (b outOfReach) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	b.blindFor, b.neverJoins = time.Hour, true
	return b.fakeBackend.Start(ctx, s)
}

// A run that has never seen its cluster proves nothing about it, whatever the script expects first.
func TestAClusterOutOfReachIsUnknown(t *testing.T) {
	for _, lines := range []string{
		"await joined", "await settled", "kill node3\nawait dead node3", "kill node3\nawait dead node3 within 1s",
		"expect alive others", "kill node3\nexpect dead node3", "await menu x", "sleep 1s\nexpect alive node1",
	} {
		o := SeededOptions()
		o.Backend, o.Runs = outOfReach{goodBackend()}, t.TempDir()
		out, err := Run(t.Context(), o, "a.txt", []byte("cluster 3 rr\n"+lines+"\n"))
		if err != nil || out.Verdict != harness.Unknown || !strings.Contains(out.Reasons[0], "cannot reach the monitor") ||
			out.Took > 10*time.Second {
			t.Errorf("%q: %s after %v: %v %q; want a quick unknown that says why", lines, out.Verdict, out.Took, err, out.Reasons)
		}
	}
}
