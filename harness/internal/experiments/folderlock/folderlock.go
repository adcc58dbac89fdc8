// Package folderlock lets experiments that share a folder write their files one after the other.
package folderlock

import (
	"os"
	"time"

	"gossiprpc/internal/regularfile"
)

// timeout limits the wait. An experiment holds the lock while it draws its plots, but other programs may hold it for
// ever.
const timeout = time.Minute

// Take waits for the advisory lock of a folder, and returns a function that releases it. If there is no lock to be
// had, it returns without one: that is no reason to lose the results of finished runs.
func Take(folder string) (release func()) {
	f, err := os.Open(folder)
	if err != nil {
		return func() {} // a folder can be writable without being readable
	}
	release = func() { _ = f.Close() } // nothing was written to it
	for limit, retry := time.After(timeout), time.Tick(20*time.Millisecond); !regularfile.Lock(f); {
		select {
		case <-retry:
		case <-limit:
			return release
		}
	}
	return release
}
