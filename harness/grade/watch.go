package grade

import (
	"context"
	"fmt"
	"time"
)

// Polling intervals for what a submission holds. To look at files takes longer.
const (
	memoryInterval = 200 * time.Millisecond
	filesInterval  = 500 * time.Millisecond
)

// limit bounds the bytes of memory or of files that a submission holds.
type limit struct {
	what string
	most int64
	held func() int64
}

// exceeded returns an error if the submission holds too much.
func (l limit) exceeded() error {
	if now := l.held(); now > l.most {
		return fmt.Errorf("stopped at %d MB of %s, the limit is %d MB", now>>20, l.what, l.most>>20)
	}
	return nil
}

// watch calls stop when the limit is exceeded.
func (l limit) watch(ctx context.Context, every time.Duration, stop context.CancelCauseFunc) {
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			if err := l.exceeded(); err != nil {
				stop(err)
			}
		}
	}
}
