// Package interop runs clusters in which some processes are Python programs. These behave like the
// original: they have the same wire format, the same rules and the same bugs. The runs show whether
// this project works together with the original.
//
// [Run] takes a [Mix], which says which processes are Python programs, and a protocol. It returns a
// [Report] and leaves a run's folder. Package harness/internal/backend/python starts the clusters.
package interop

import "gossiprpc/harness/internal/backend/python"

// ErrNoPython is wrapped by the error if there is no python3 to run the programs with.
var ErrNoPython = python.ErrMissing

// Python is a copy of the Python programs that imitate the original.
type Python struct{ programs python.Programs }

// NewPython copies the Python programs into a new folder in dir.
func NewPython(dir string) (Python, error) {
	programs, err := python.Install(dir)
	return Python{programs}, err
}

// Command returns the beginning of a command line. role is node, monitor or provider. The caller
// appends the same flags as for the Go command.
func (p Python) Command(role string) []string { return p.programs.Command(role) }

// Instead returns the value for local.Backend.Instead: the commands of all processes that are
// Python processes.
func (p Python) Instead(nodes int, isPython func(process string) bool) map[string][]string {
	return p.programs.Commands(python.Processes(nodes, isPython))
}
