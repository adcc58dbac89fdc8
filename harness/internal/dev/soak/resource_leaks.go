package soak

import "fmt"

// Vitals are a process's resources at one moment. All numbers except Goroutines and
// Memory come from the kernel.
type Vitals struct {
	Goroutines  int
	Files       int   // open files of all kinds, including connections
	Connections int   // sockets, including those that listen
	Memory      int64 // live memory in bytes, as of the last garbage collection
	Peak        int64 // peak memory of the process in bytes
}

// mb is 2^20 bytes.
const mb = 1 << 20

// Limits for the growth of a process from the calm before the first fault to the calm
// after the last. The number of open connections varies: a node keeps one or a few to
// each of its peers, and each connection has two goroutines at either end. Anything that
// grows with time, rather than with the cluster's size, soon exceeds these limits.
const (
	moreMemory = 16 * mb
	mostPeak   = 320 * mb // for Peak, whatever the liar sends: the budget for calls is 128 MiB
)

// moreConnections and moreGoroutines return the limits for a cluster of the given
// number of processes.
func moreConnections(processes int) int { return 2 * processes }

func moreGoroutines(processes int) int { return 2 * moreConnections(processes) }

// grown lists the resources that have grown beyond their limits.
func grown(name string, before, after Vitals, processes int) []string {
	var over []string
	for _, c := range []struct {
		what          string
		before, after int
		most          int
	}{
		{"goroutines", before.Goroutines, after.Goroutines, moreGoroutines(processes)},
		{"open files", before.Files, after.Files, moreConnections(processes)},
		{"connections", before.Connections, after.Connections, moreConnections(processes)},
		{"MB of live memory", int(before.Memory / mb), int(after.Memory / mb), moreMemory / mb},
	} {
		if c.after > c.before+c.most {
			over = append(over, fmt.Sprintf("%s: from %d to %d %s, want at most %d more",
				name, c.before, c.after, c.what, c.most))
		}
	}
	if after.Peak > mostPeak {
		over = append(over, fmt.Sprintf("%s: peak memory %d MB, want at most %d", name, after.Peak/mb, mostPeak/mb))
	}
	return over
}
