package python

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"

	"gossiprpc/harness"
)

//go:embed standins/*.py
var standIns embed.FS

// ErrMissing is wrapped by the error if there is no python3 to run the stand-ins with.
var ErrMissing = errors.New("no python3")

// Interpreter returns the path of Python.
func Interpreter() (string, error) {
	// The python3 in the path may only say how to install Python, as on Windows and macOS. It may also be a wrapper
	// such as pyenv's, which would slow down each start.
	const ownPath = "import os, sys; sys.stdout.buffer.write(os.fsencode(sys.executable))"
	path, err := exec.Command("python3", "-c", ownPath).Output() //nolint:noctx // it ends at once
	if err != nil {
		return "", fmt.Errorf("%w: %w", ErrMissing, err)
	}
	return string(path), nil
}

// Programs is a copy of the stand-ins that is ready to run.
type Programs struct{ interpreter, folder string }

// Install copies the stand-ins into a new folder in dir.
func Install(dir string) (Programs, error) {
	interpreter, err := Interpreter()
	if err != nil {
		return Programs{}, err
	}
	files, err := fs.Sub(standIns, "standins")
	if err != nil {
		return Programs{}, err
	}
	p := Programs{interpreter, filepath.Join(dir, "python")}
	return p, os.CopyFS(p.folder, files)
}

// Command returns the beginning of the command line for a node, the monitor or the provider.
func (p Programs) Command(role string) []string {
	return []string{p.interpreter, "-B", "-u", filepath.Join(p.folder, role+".py")}
}

// Commands returns the commands of the named processes.
func (p Programs) Commands(processes []string) map[string][]string {
	commands := map[string][]string{}
	for _, name := range processes {
		switch name {
		case harness.Monitor, harness.Provider:
			commands[name] = p.Command(name)
		case ConsoleNode:
			commands[name] = append(p.Command("node"), "--console")
		default:
			commands[name] = p.Command("node")
		}
	}
	return commands
}
