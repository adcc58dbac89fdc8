package grade

import (
	"context"
	"io"
	"os"
	"runtime"
	"strings"
	"time"
)

// isolation says what a submission has for itself. Each level includes those before it.
type isolation int

const (
	notIsolated isolation = iota
	ownNetwork            // and processes that cannot signal others, and end together
	ownFolders            // the process list in /proc, and those in covered
)

const sharedMemory = "/dev/shm"

// covered are the folders in which programs leave files and sockets for each other.
var covered = []string{"/tmp", "/var/tmp", "/run", "/dev/mqueue", sharedMemory}

// bestIsolation returns the highest level at which a trial succeeds. The trial must do all that a real job
// does: Ubuntu 24.04 lets users make a network, but not turn on its loopback device.
func (o Options) bestIsolation(ctx context.Context) isolation {
	if runtime.GOOS != "linux" {
		return notIsolated
	}
	o.Limits.Time = time.Minute
	for level := ownFolders; level > notIsolated; level-- {
		r := o.inScratch(level, stranger(0), o.Folder, func(j gradingRequest) Result {
			j.Trial, j.Place = true, j.Folder
			return o.examine(ctx, j, io.Discard, nil)
		})
		if r.Problem == "" {
			return level
		}
	}
	return notIsolated
}

// dangers says what submissions may do that they should not, or "".
func (level isolation) dangers() string {
	if runtime.GOOS != "linux" {
		return "Only Linux can confine submissions. Here they run as you, without limits of memory and processes: " +
			"they can read and change your files, and use your network. " +
			"Run this command on Linux if you do not trust them."
	}
	who, may := "Submissions", []string{}
	switch level {
	case notIsolated:
		who, may = "This system refuses to isolate submissions, so they", []string{"use your network"}
	case ownNetwork:
		may = []string{"see your processes and temporary files"}
	}
	if os.Geteuid() != 0 {
		may = append(may, "read and change your files")
	}
	if len(may) == 0 {
		return ""
	}
	return who + " can " + strings.Join(may, " and ") +
		". If you do not trust them, run this command as root, and not in a container."
}
