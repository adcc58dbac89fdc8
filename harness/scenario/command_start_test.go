package scenario

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/support/pollhook"
)

// slowStarts is a backend on which a node needs 15 s to start, which is long enough to be declared dead.
type slowStarts struct{ *fakeBackend }

func (b slowStarts) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	_, err := b.fakeBackend.Start(ctx, s)
	return slowCluster{&growingCluster{b.last}}, err
}

type slowCluster struct{ *growingCluster }

func (c slowCluster) boot(ctx context.Context) error {
	for range 15 {
		c.now = c.now.Add(time.Second)
		if err := pollhook.Do(ctx, func() error { <-time.After(time.Second); return nil }); err != nil {
			return err
		}
	}
	return nil
}

func (c slowCluster) Add(ctx context.Context, drops map[harness.Link]float64) error {
	if err := c.growingCluster.Add(ctx, drops); err != nil {
		return err
	}
	return c.boot(ctx)
}

func (c slowCluster) Restart(ctx context.Context, names ...string) error {
	if err := c.Kill(ctx, names...); err != nil {
		return err
	}
	if err := c.boot(ctx); err != nil {
		return err
	}
	return c.growingCluster.Restart(ctx, names...)
}

func TestVerdictsAreWatchedDuringAStart(t *testing.T) {
	const during = 8 * time.Second // the action lasts from 5 s to 20 s
	for _, action := range []string{"restart node8", "kill node8\nrestart node8", "add"} {
		for _, c := range []struct {
			fault  func(*fakeBackend)
			want   harness.Verdict
			reason string
		}{
			{func(*fakeBackend) {}, harness.Pass, ""},
			{
				func(b *fakeBackend) { b.wrongly, b.wronglyFrom, b.wronglyFor = "node3", during, 2*time.Second },
				harness.Fail, "node3 is running",
			},
			{
				func(b *fakeBackend) { b.blindFrom, b.blindFor = during, 7*time.Second },
				harness.Unknown, "connection refused",
			},
		} {
			synctest.Test(t, func(t *testing.T) {
				b, o := goodBackend(), SeededOptions()
				c.fault(b)
				o.Backend, o.Runs = slowStarts{b}, t.TempDir()
				got, err := Run(t.Context(), o, "slow.txt", []byte(begin+action+"\nsleep 2s\nexpect alive others\n"))
				if err != nil || got.Verdict != c.want || !strings.Contains(strings.Join(got.Reasons, "\n"), c.reason) {
					t.Errorf("%q: %v, %s %q, want %s %q", action, err, got.Verdict, got.Reasons, c.want, c.reason)
				}
			})
		}
	}
}

func TestASlowStartIsNotDetectionTime(t *testing.T) {
	const script = begin + "kill node8\nawait dead node8\nrestart node8\nawait alive node8 within 5s\n"
	verdicts := map[time.Duration]harness.Verdict{time.Second: harness.Pass, 6 * time.Second: harness.Fail}
	for revive, want := range verdicts {
		synctest.Test(t, func(t *testing.T) {
			b, o := goodBackend(), SeededOptions()
			b.revive, o.Backend, o.Runs = revive, slowStarts{b}, t.TempDir()
			if got, err := Run(t.Context(), o, "slow.txt", []byte(script)); err != nil || got.Verdict != want {
				t.Errorf("alive after %v: %v, %s %q, want %s", revive, err, got.Verdict, got.Reasons, want)
			}
		})
	}
}
