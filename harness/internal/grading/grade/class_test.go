package grade

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/internal/testfile"
)

// testPool is a [Pool] that starts the last job first, and notes what the jobs return.
type testPool struct {
	began func(name string) // called when a job begins a step; optional
	ended func(name string) // optional

	mu     sync.Mutex
	shared map[string]string // by the name of the job
	alone  []string          // names
}

func (p *testPool) run(ctx context.Context, jobs []Job, together int) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(together)
	for _, job := range slices.Backward(jobs) {
		group.Go(func() error {
			result, err := job.Do(ctx, func(_, _ string) {
				if p.began != nil {
					p.began(job.Name)
				}
			})
			p.note(job.Name, result, together)
			return err
		})
	}
	return group.Wait()
}

func (p *testPool) note(name, result string, together int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shared == nil {
		p.shared = map[string]string{}
	}
	if together > 1 {
		p.shared[name] = result
	} else {
		p.alone = append(p.alone, name)
	}
	if p.ended != nil {
		p.ended(name)
	}
}

func (p *testPool) grade(t *testing.T, o Options) []Result {
	t.Helper()
	results, err := Run(t.Context(), o, p.run)
	if err != nil {
		t.Fatal(err)
	}
	return results
}

// wantOrder checks the names in some results, and in the CSV file.
func wantOrder(t *testing.T, o Options, results []Result, want ...string) {
	t.Helper()
	sheet := testfile.Text(t, filepath.Join(o.Folder, CSVFile))
	var returned, written []string
	for _, r := range results {
		returned = append(returned, r.Name)
	}
	for _, line := range slices.Collect(strings.Lines(sheet))[1:] {
		name, _, _ := strings.Cut(line, ",")
		written = append(written, name)
	}
	if !slices.Equal(returned, want) || !slices.Equal(written, want) {
		t.Errorf("returned %q and wrote %q, want %q", returned, written, want)
	}
}

// TestOnlyDoubtsAreRepeated also checks that the results keep the order of the paths, whichever ends first.
func TestOnlyDoubtsAreRepeated(t *testing.T) {
	class := t.TempDir()
	o := options(t, usualLimits,
		submit(t, class, "killed", "ls; touch traces; kill -KILL $$"),
		filepath.Dir(put(t, filepath.Join(class, "empty", "report.txt"), "")),
		submit(t, class, "full", "echo No space left on device"))
	o.Together = 3
	var p testPool
	results := p.grade(t, o)
	wantOrder(t, o, results, "killed", "empty", "full")
	if want := []string{"full", "killed"}; len(p.shared) != 3 || !slices.Equal(p.alone, want) {
		t.Errorf("together %q, then alone %q, want %q alone", p.shared, p.alone, want)
	}
	if got := output(t, results[0]); strings.Contains(got, "traces") {
		t.Errorf("the second attempt sees the files of the first: %q", got)
	}
}

func TestATimeoutIsRepeatedOnlyAfterSharing(t *testing.T) {
	limits := usualLimits
	limits.Time = 200 * time.Millisecond
	for together, want := range map[int]int{1: 0, 2: 2} {
		class := t.TempDir()
		o := options(t, limits, submit(t, class, "a", "sleep 1000"), submit(t, class, "b", "sleep 1000"))
		o.Together = together
		var p testPool
		wantOrder(t, o, p.grade(t, o), "a", "b")
		if len(p.shared) != want || len(p.alone) != 2 {
			t.Errorf("%d at a time: together %q, then alone %q", together, p.shared, p.alone)
		}
	}
}

// TestInterruption checks that a finished grade stays, and that a running submission gets none and leaves no files.
func TestInterruption(t *testing.T) {
	class, scratch := t.TempDir(), t.TempDir()
	o := options(t, usualLimits, submit(t, class, "runs", "sleep 1000"),
		filepath.Dir(put(t, filepath.Join(class, "empty", "report.txt"), "")))
	o.Together = 2
	t.Setenv("TMPDIR", scratch)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	graded := make(chan struct{})
	p := testPool{
		began: func(string) { <-graded; interrupt() },
		ended: func(name string) {
			if name == "empty" {
				close(graded)
			}
		},
	}
	results, err := Run(ctx, o, p.run)
	if !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "1 of 2 submissions have no grade") {
		t.Errorf("error %v, want an interruption with one submission left", err)
	}
	wantOrder(t, o, results, "empty")
	if left, err := os.ReadDir(scratch); len(left) > 0 || err != nil {
		t.Errorf("%v is left, %v", left, err)
	}
}
