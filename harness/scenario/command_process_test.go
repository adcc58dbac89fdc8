package scenario

import (
	"slices"
	"testing"
	"time"
)

func TestPowerTurnsKillIntoUnplug(t *testing.T) {
	for power, want := range map[bool][]string{false: nil, true: {"node4"}} {
		b := &placedBackend{fakeBackend: goodBackend()}
		o := SeededOptions()
		o.Backend, o.Runs, o.Power = b, t.TempDir(), power
		var said []string
		o.Progress = Events(func(_ time.Duration, text string) { said = append(said, text) })
		_, err := Run(t.Context(), o, "mine.txt", []byte("cluster 4 rr\nawait joined\nkill node4\n"))
		if err != nil || !slices.Equal(b.unplugged, want) {
			t.Errorf("power %v: unplugged %v, want %v; %v", power, b.unplugged, want, err)
		}
		if slices.Contains(said, "unplug node4") != power || slices.Contains(said, "kill node4") == power {
			t.Errorf("power %v: the run names another act: %q", power, said)
		}
	}
}
