package scenario

import (
	"context"
	"os"
	"slices"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/model/syntax"
)

// slowEngine is a backend whose clock jumps when a script creates a folder, as if that command had taken so long.
type slowEngine struct {
	*fakeBackend
	folder string
	takes  time.Duration
}

type slowEngineCluster struct {
	*fakeCluster
	engine slowEngine
}

func (b slowEngine) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	_, err := b.fakeBackend.Start(ctx, s)
	return slowEngineCluster{b.last, b}, err
}

func (c slowEngineCluster) Now() time.Time {
	if os.Remove(c.engine.folder) == nil {
		c.now = c.now.Add(c.engine.takes)
	}
	return c.now
}

// A limit that ends between two polls can count as kept. So the run must say if a program has held up the polls.
func TestTimeThatAProgramTakesGetsANote(t *testing.T) {
	const program = "[docker] exec slow\nmkdir $MADE\n" // mkdir stands in for exec
	for _, c := range []struct {
		lines string
		takes time.Duration
		speed float64
		noted bool
	}{
		{program + "expect alive others", time.Second, 1, false},
		{program + "expect alive others", 2 * time.Second, 1, true},
		{program + "expect alive others", time.Second, 10, true},
		{"expect alive others\n" + program, 2 * time.Second, 1, true},
		{"mkdir $MADE\nexpect alive others", 2 * time.Second, 1, false},
	} {
		o, folder := SeededOptions(), t.TempDir()+"/made"
		o.Backend, o.Runs, o.Speed = slowEngine{goodBackend(), folder, c.takes}, t.TempDir(), c.speed
		o.Variables = map[string]string{"MADE": folder}
		out, err := Run(t.Context(), o, "mine.txt", []byte(begin+"sleep 3s\n"+c.lines))
		if err != nil || out.Verdict != harness.Pass || slices.Contains(out.Notes, syntax.UnwatchedNote) != c.noted {
			t.Errorf("%+v: %s with the notes %q, %v; want a pass", c, out.Verdict, out.Notes, err)
		}
	}
}
