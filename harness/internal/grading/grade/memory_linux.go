package grade

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// threadsOf returns the number of threads that a user runs.
func threadsOf(user int) int {
	all, err := procfs.AllProcs()
	if err != nil {
		return 0 // there is no /proc
	}
	sum := 0
	for _, p := range all {
		status, errStatus := p.NewStatus()
		stat, errStat := p.Stat()
		if errors.Join(errStatus, errStat) == nil && status.UIDs[0] == uint64(user) { // an error: the process has ended
			sum += stat.NumThreads
		}
	}
	return sum
}

// memory returns the bytes that the check and the submission hold. The kernel can limit them for control
// groups, but many systems let no program make these.
func (j gradingRequest) memory() int64 {
	var private, mapped int64
	processes := j.processes()
	for _, p := range processes {
		if s, err := p.NewStatus(); err == nil { // an error: the process has ended
			private += int64(s.VmRSS - s.RssShmem)
			mapped += int64(s.RssShmem)
		}
	}
	shared := memoryFiles(processes)
	if j.Isolation >= ownNetwork {
		shared += segments()
	}
	if fs := (unix.Statfs_t{}); j.Isolation == ownFolders && unix.Statfs(sharedMemory, &fs) == nil {
		shared += int64((fs.Blocks - fs.Bfree) * uint64(fs.Bsize))
	}
	return private + max(mapped, shared) // shared memory that is mapped must not count twice
}

// processes returns this process and its descendants, or nothing if there is no /proc. In isolation it
// includes the orphans, which the parent of this process adopts.
func (j gradingRequest) processes() []procfs.Proc {
	self, errSelf := procfs.Self()
	all, err := procfs.AllProcs()
	if errors.Join(errSelf, err) != nil {
		return nil
	}
	children, parent := map[int][]procfs.Proc{}, map[int]int{}
	for _, p := range all {
		if s, err := p.Stat(); err == nil { // an error: the process has ended
			children[s.PPID], parent[p.PID] = append(children[s.PPID], p), s.PPID
		}
	}
	found := []procfs.Proc{self}
	if j.Isolation != notIsolated {
		found = children[parent[self.PID]]
	}
	for i := 0; i < len(found); i++ {
		found = append(found, children[found[i].PID]...)
	}
	return found
}

// memoryFiles returns the bytes in the files from memfd_create that some processes have open.
func memoryFiles(processes []procfs.Proc) (sum int64) {
	counted := map[uint64]bool{}
	for _, p := range processes {
		open, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", p.PID)) // the pattern is valid
		for _, link := range open {
			var file unix.Stat_t
			name, err := os.Readlink(link) // an error: the file has been closed
			if err == nil && strings.HasPrefix(name, "/memfd:") && unix.Stat(link, &file) == nil && !counted[file.Ino] {
				counted[file.Ino] = true
				sum += file.Blocks * 512
			}
		}
	}
	return sum
}

// segments returns the bytes in the System V shared memory of this namespace.
func segments() (sum int64) {
	const rss = 14                               // column
	table, _ := os.ReadFile("/proc/sysvipc/shm") // a kernel without this file has no such memory
	for line := range strings.Lines(string(table)) {
		if columns := strings.Fields(line); len(columns) > rss {
			bytes, _ := strconv.ParseInt(columns[rss], 10, 64) // 0 for the heading
			sum += bytes
		}
	}
	return sum
}
