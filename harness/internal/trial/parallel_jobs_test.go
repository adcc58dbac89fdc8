package trial

import (
	"testing"
	"time"
)

// TestForecastOfEqualJobs follows jobs of 10 s, which the workers finish in waves.
func TestForecastOfEqualJobs(t *testing.T) {
	const job = 10 * time.Second
	for _, workers := range []int{1, 2, 4} {
		for _, jobs := range []int{5, 16} {
			p := progress{jobs: jobs, workers: workers, weight: float64(jobs)}
			waves := (jobs + workers - 1) / workers
			for i := range (waves - 1) * workers {
				p.finished, p.ready, p.busy = i+1, float64(i+1), time.Duration(i+1)*job
				elapsed := time.Duration(i/workers+1) * job
				if got, want := p.left(elapsed), time.Duration(waves)*job-elapsed; got < want/2 || got > 2*want {
					t.Errorf("%d of %d jobs on %d workers: %v to go, want about %v", i+1, jobs, workers, got, want)
				}
			}
		}
	}
}
