package grade

import (
	"time"

	"github.com/prometheus/procfs"
)

// clockTick is the unit of the times in /proc.
const clockTick = 10 * time.Millisecond

// processorTime returns the processor time that the check and the submission have used. The time of a process that has
// ended counts for the one that has reaped it. Without full isolation, the time of orphans is therefore missing.
func (j gradingRequest) processorTime() (sum time.Duration) {
	processes := j.processes()
	if j.Isolation == ownFolders {
		if reaper, err := procfs.NewProc(1); err == nil { // an error: there is no /proc
			processes = append(processes, reaper)
		}
	}
	for _, p := range processes {
		if s, err := p.Stat(); err == nil { // an error: the process has ended
			sum += time.Duration(int(s.UTime+s.STime)+s.CUTime+s.CSTime) * clockTick
		}
	}
	return sum
}
