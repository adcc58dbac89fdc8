// Package interop runs clusters in which some processes are Python programs. These behave like the
// original: they have the same wire format, the same rules and the same bugs. The runs show whether
// this project works together with the original.
//
// [Run] takes a [Mix], which says which processes are Python programs, and a protocol. It returns a
// [Report] and leaves a run's folder. The Python programs in testdata/python were written for this
// project, and use only Python's standard library.
package interop

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"

	"gossiprpc/harness"
)

//go:embed testdata/python/*.py
var programs embed.FS

// ErrNoPython is wrapped by the error if there is no python3 to run the programs with.
var ErrNoPython = errors.New("no python3")

// Python has the path of the Python interpreter, and the folder that contains the Python programs.
type Python struct{ interpreter, folder string }

// NewPython copies the Python programs into a new folder in dir.
func NewPython(dir string) (Python, error) {
	// The python3 in the path may only say how to install Python, as on Windows and macOS. It may also be a wrapper
	// such as pyenv's, which would slow down each start.
	const ownPath = "import os, sys; sys.stdout.buffer.write(os.fsencode(sys.executable))"
	interpreter, err := exec.Command("python3", "-c", ownPath).Output() //nolint:noctx // it ends at once
	if err != nil {
		return Python{}, fmt.Errorf("%w: %w", ErrNoPython, err)
	}
	p := Python{string(interpreter), filepath.Join(dir, "python")}
	files, err := fs.Sub(programs, "testdata/python")
	if err != nil {
		return Python{}, err
	}
	return p, os.CopyFS(p.folder, files)
}

// Command returns the beginning of a command line. role is node, monitor or provider. The caller
// appends the same flags as for the Go command.
func (p Python) Command(role string) []string {
	return []string{p.interpreter, "-B", "-u", filepath.Join(p.folder, role+".py")}
}

// Instead returns the value for local.Backend.Instead: the commands of all processes that are
// Python processes.
func (p Python) Instead(nodes int, python func(process string) bool) map[string][]string {
	instead := map[string][]string{}
	for _, name := range []string{harness.Monitor, harness.Provider} {
		if python(name) {
			instead[name] = p.Command(name)
		}
	}
	for i := range nodes {
		if name := "node" + strconv.Itoa(i+1); python(name) {
			instead[name] = p.Command("node")
		}
	}
	if command, ok := instead["node1"]; ok { // like the original's node1, it waits until "connect" is typed
		instead["node1"] = append(command, "--console")
	}
	return instead
}
