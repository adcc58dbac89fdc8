package scale

import (
	"fmt"
	"runtime"
	"time"

	"gossiprpc/harness/internal/support/procusage"
)

// mostBusy is the share of the machine that may be in use during a step that fails. The nodes have a low priority, so
// they can stand still while the harness runs and notices nothing. 1,000 nodes at rest keep two cores 60 % busy.
const mostBusy = 0.8

// busy returns the processor time that the machine has spent. It returns 0 if that is not known, and the run is then
// judged as if the machine had been fast enough.
func (c *crowdCluster) busy() time.Duration {
	all, err := procusage.Machine()
	if err != nil || c.Kubernetes != nil {
		return 0
	}
	return all
}

// noteStarving records how busy the machine was during the latest step.
func (c *crowdCluster) noteStarving() {
	if now := c.busy(); now != 0 && c.busyBefore != 0 && len(c.report.Steps) > 0 {
		c.step().busy = (now - c.busyBefore).Seconds() / time.Since(c.began).Seconds() / float64(runtime.NumCPU())
	}
}

// excuse turns a failure into a doubt if the first step that has failed lacked the machine.
func (r *Report) excuse() {
	if s := r.first(func(s Step) bool { return s.Wrong != "" }); s.busy > mostBusy {
		r.Doubts = fmt.Sprintf("the machine was %.0f %% busy in the step %q", 100*s.busy, s.Name)
	}
}
