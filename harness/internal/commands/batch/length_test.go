package batch

import (
	"context"
	"io"
	"slices"
	"sync"
	"testing"

	"gossiprpc/harness/scenario"
)

func TestLongJobsStartFirst(t *testing.T) {
	b := Batch[float64]{Together: 2, Verdict: func(float64) string { return "pass" }}
	started, release := make(chan float64, 4), make(chan struct{})
	lengths := []float64{0, 5, 1, 9}
	for _, length := range lengths {
		do := func(context.Context, io.Writer, scenario.Progress) (float64, error) {
			started <- length
			<-release
			return length, nil
		}
		b.Jobs = append(b.Jobs, Job[float64]{Length: length, Do: do})
	}
	var run sync.WaitGroup
	run.Go(func() {
		if got, err := b.Run(t.Context(), io.Discard); err != nil || !slices.Equal(got, lengths) {
			t.Errorf("results %v, %v; want them in the order of the jobs", got, err)
		}
	})
	if first, second := <-started, <-started; first+second != 5+9 {
		t.Errorf("the jobs of length %v and %v started first, want 9 and 5", first, second)
	}
	close(release)
	run.Wait()
}
