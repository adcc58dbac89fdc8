package scenario

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

// otherSystem is like a backend of memberlist or of a contestant.
type otherSystem struct{ sim.Backend }

func (otherSystem) System() (string, time.Duration) { return "serf", 0 }

func TestLeaveIsRefusedWithItsReason(t *testing.T) {
	for _, c := range []struct {
		backend        harness.Backend
		detector, want string
	}{
		{sim.Backend{}, "classic", "a plug-in detector has no message for a departure"},
		{sim.Backend{}, "classic monitor=on", "a plug-in detector has no message for a departure"},
		{sim.Backend{}, "brr", "cannot leave while only a monitor judges"},
		{otherSystem{}, "swim monitor=off", "cannot tell a member of serf to leave"},
		{&signalless{}, "swim monitor=off", "Windows has no signals"},
	} {
		o := SeededOptions()
		o.Backend, o.Runs = c.backend, t.TempDir()
		out, err := Run(t.Context(), o, "a.txt", []byte("cluster 3 "+c.detector+"\nawait joined\nleave node2\n"))
		if !strings.Contains(fmt.Sprint(err), c.want) || out.Folder != "" {
			t.Errorf("%T, %s: %v, folder %q, want a refusal before the run: %s", c.backend, c.detector, err, out.Folder,
				c.want)
		}
	}
}
