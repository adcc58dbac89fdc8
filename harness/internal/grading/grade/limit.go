package grade

import (
	"context"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"
)

// Polling intervals for what a submission holds. To look at files takes longer.
const (
	memoryInterval = 200 * time.Millisecond
	filesInterval  = 500 * time.Millisecond
)

// resourceLimit bounds the bytes of memory or of files that a submission holds.
type resourceLimit struct {
	what string
	most int64
	held func() int64
}

// exceeded returns an error if the submission holds too much.
func (l resourceLimit) exceeded() error {
	if now := l.held(); now > l.most {
		return fmt.Errorf("stopped at %d MB of %s, the limit is %d MB", now>>20, l.what, l.most>>20)
	}
	return nil
}

// watch calls stop when the limit is exceeded.
func (l resourceLimit) watch(ctx context.Context, every time.Duration, stop context.CancelCauseFunc) {
	for tick := time.Tick(every); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
			if err := l.exceeded(); err != nil {
				stop(err)
			}
		}
	}
}

// sizeOf returns the size of all files in a folder. It leaves out what disappears meanwhile or cannot be read.
func sizeOf(folder string) (sum int64) {
	_ = filepath.WalkDir(folder, func(_ string, entry fs.DirEntry, err error) error { // it returns no error
		if err != nil {
			return nil //nolint:nilerr // see above
		}
		if info, err := entry.Info(); err == nil && info.Mode().IsRegular() {
			sum += info.Size()
		}
		return nil
	})
	return sum
}
