package grade

import (
	"context"
	"sync"
	"time"
)

// load is what the machine and a submission did during a step.
type load struct {
	length    time.Duration
	stall     time.Duration // the longest that the check had to wait for a processor
	processor time.Duration // used by the submission and its check
}

// probeInterval is how often a loadMeter looks for a stall. It can miss that much of one.
const probeInterval = 20 * time.Millisecond

// loadMeter measures the load of one step after another. It finds stalls by how late its own timer fires.
type loadMeter struct {
	processorTime func() time.Duration

	mu    sync.Mutex
	began time.Time     // of the step
	used  time.Duration // processor time before the step
	woke  time.Time     // the last probe
	stall time.Duration
}

func newLoadMeter(now time.Time, processorTime func() time.Duration) *loadMeter {
	return &loadMeter{processorTime: processorTime, began: now, used: processorTime(), woke: now}
}

// watch probes until ctx ends.
func (m *loadMeter) watch(ctx context.Context) {
	for tick := time.Tick(probeInterval); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
			m.probe(time.Now())
		}
	}
}

func (m *loadMeter) probe(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stall, m.woke = max(m.stall, now.Sub(m.woke)-probeInterval), now
}

// take returns the load of the step that has just ended, and begins the next.
func (m *loadMeter) take(now time.Time) load {
	m.probe(now) // the step may have ended before the first probe after a stall
	used := m.processorTime()
	m.mu.Lock()
	defer m.mu.Unlock()
	l := load{length: now.Sub(m.began), stall: m.stall, processor: used - m.used}
	m.began, m.used, m.stall = now, used, 0
	return l
}
