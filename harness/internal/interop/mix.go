package interop

import (
	"strconv"
	"strings"

	"gossiprpc/harness"
)

// Mix says which processes of a cluster are Python processes. The others are Go processes.
type Mix struct {
	Name  string
	Title string
	ours  string // the Go processes in a cluster of eight nodes, for the summary
	// python reports whether a process is a Python process. node is the node's number from 1, or 0
	// for the monitor and the provider.
	python func(process string, node int) bool
}

// Mixes returns the mixed clusters to test. They occur when users replace the original's processes
// one after the other.
func Mixes() []Mix {
	return []Mix{
		{
			Name: "half", Title: "Go monitor and provider, every second node is a Python node",
			ours:   "monitor, provider, 4 nodes",
			python: func(_ string, n int) bool { return n > 0 && n%2 == 0 },
		},
		{
			Name: "nodes", Title: "Python monitor and provider, Go nodes", ours: "all 8 nodes",
			python: func(_ string, n int) bool { return n == 0 },
		},
		{
			Name: "monitor", Title: "Go monitor, Python provider and nodes", ours: "monitor",
			python: func(p string, _ int) bool { return p != harness.Monitor },
		},
		{
			Name: "provider", Title: "Go provider, Python monitor and nodes", ours: "provider",
			python: func(p string, _ int) bool { return p != harness.Provider },
		},
		{
			Name: "node", Title: "one Go node, all other processes are Python", ours: "node1",
			python: func(_ string, n int) bool { return n != 1 },
		},
	}
}

// Python reports whether a process ("monitor", "provider", "node1") is a Python process.
func (m Mix) Python(process string) bool {
	n, _ := strconv.Atoi(strings.TrimPrefix(process, "node")) // 0 for the monitor and the provider
	return m.python(process, n)
}

// golang returns the number of Go nodes.
func (m Mix) golang(nodes int) int {
	count := 0
	for i := range nodes {
		if !m.Python("node" + strconv.Itoa(i+1)) {
			count++
		}
	}
	return count
}
