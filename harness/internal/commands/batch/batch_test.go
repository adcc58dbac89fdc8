package batch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/scenario"
)

// numbered returns a batch of jobs that call do with their number, and return that number.
func numbered(jobs, together int, do func(context.Context, int, scenario.Progress) error) Batch[int] {
	b := Batch[int]{Together: together, Verdict: func(int) string { return "pass" }}
	for i := range jobs {
		run := func(ctx context.Context, out io.Writer, p scenario.Progress) (int, error) {
			fmt.Fprintln(out, "heading", i)
			return i, do(ctx, i, p)
		}
		b.Jobs = append(b.Jobs, Job[int]{Name: fmt.Sprint("job", i), Do: run})
	}
	return b
}

func TestLimitAndOrder(t *testing.T) {
	for together, want := range map[int]time.Duration{1: 10 * time.Second, 2: 5 * time.Second, 9: 4 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			got, err := numbered(4, together, func(_ context.Context, i int, _ scenario.Progress) error {
				<-time.After(time.Duration(4-i) * time.Second) // later jobs end sooner
				return nil
			}).Run(t.Context(), io.Discard)
			if took := time.Since(began); err != nil || took != want || !slices.Equal(got, []int{0, 1, 2, 3}) {
				t.Errorf("%d at a time: %v, %v after %v, want all in order after %v", together, err, got, took, want)
			}
		})
	}
}

func TestLog(t *testing.T) {
	for together, want := range map[int]string{
		1: "heading 0\n   0.0 s    waiting for rain: dry\n   2.0 s  two\nlines\n" +
			"heading 1\n   0.0 s    waiting for rain: dry\n   2.0 s  two\nlines\n",
		2: `
2 runs, 2 at a time

job0     0.0 s    waiting for rain: dry
job1     0.0 s    waiting for rain: dry
job0     2.0 s  two
job0  lines
job0  pass after 2 s (1 of 2)
job1     2.0 s  two
job1  lines
job1  pass after 3 s (2 of 2)
`,
	} {
		synctest.Test(t, func(t *testing.T) {
			var log strings.Builder
			_, err := numbered(2, together, func(_ context.Context, i int, p scenario.Progress) error {
				<-time.After(time.Duration(i) * time.Second)
				p.Waiting(0, "rain", "dry")
				p.Waiting(time.Second, "rain", "still dry")
				<-time.After(2 * time.Second)
				p.Event(2*time.Second, "two\nlines")
				return nil
			}).Run(t.Context(), &log)
			if err != nil || log.String() != want {
				t.Errorf("%d at a time: %v\n%s\nwant\n%s", together, err, &log, want)
			}
		})
	}
}

// After Ctrl-C or an error no further job begins, and Run waits until the running ones have cleaned up.
func TestStop(t *testing.T) {
	for _, cause := range []error{context.Canceled, errors.New("disk full")} {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			var cleaned atomic.Int32
			got, err := numbered(6, 3, func(ctx context.Context, i int, _ scenario.Progress) error {
				if i == 1 {
					<-time.After(time.Second)
					if errors.Is(cause, context.Canceled) {
						interrupt()
					}
					return cause
				}
				<-ctx.Done()
				<-time.After(time.Minute)
				cleaned.Add(1)
				return nil
			}).Run(ctx, io.Discard)
			if !errors.Is(err, cause) || cleaned.Load() != 2 || !slices.Equal(got, []int{0, 2}) {
				t.Errorf("%v: %v, results %v, %d cleaned up; want jobs 0 and 2", cause, err, got, cleaned.Load())
			}
		})
	}
}

func TestFit(t *testing.T) {
	for _, c := range []struct {
		backend            string
		cores, nodes, want int
		speed              float64
	}{
		{"docker", 2, 8, 6, 1},
		{"docker", 2, 8, 6, 0.1},
		{"docker", 2, 8, 3, 5},
		{"docker", 1, 8, 3, 1},
		{"docker", 2, 100, 1, 1},
		{"docker", 64, 8, 12, 1},
		{"local", 2, 8, 6, 5},
		{"local", 2, 8, 1, 50},
		{"sim", 64, 8, 1, 1},
		{"ssh", 64, 8, 1, 1},
	} {
		if got := Fit(c.cores, c.backend, c.nodes, protocol.DefaultTiming().Scaled(c.speed)); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
