// Package place runs processes somewhere: [Here] on this machine, or through a [Shell] in a container,
// in a pod or on a computer with SSH.
package place

import (
	"context"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"time"
)

// A Place runs processes, and has a folder for their files. Names of files are relative to that folder. A Place
// is safe for concurrent use.
type Place interface {
	// Start starts a process. The process ends at the latest when the harness does.
	Start(ctx context.Context, c Command) (*Process, error)
	// Signal sends a signal to all these processes at the same instant. It skips those that have ended.
	Signal(s Signal, to ...*Process) error
	// Dial opens a TCP connection from the place.
	Dial(ctx context.Context, hostport string) (net.Conn, error)

	// Path returns the name by which processes open a file.
	Path(file string) string
	// Read returns the content of a file, or nothing if the file does not exist.
	Read(ctx context.Context, file string) ([]byte, error)
	// Write replaces a file in one step.
	Write(ctx context.Context, file string, content []byte, mode fs.FileMode) error
	// Fetch brings the copy of a growing file in the run's folder up to date. The file need not exist yet.
	Fetch(ctx context.Context, file string) error
	// Follow is like Fetch, but cheap enough to be called many times a second. It updates the copy only after a new
	// line has matched pattern, and may notice that line a moment late. The pattern is an extended regular expression,
	// which is matched against the line in lower case. All calls for one file must pass the same pattern.
	Follow(ctx context.Context, file, pattern string) error

	// Ahead returns how far the place's clock is ahead of this machine's.
	Ahead() time.Duration
	// Lost returns an error if the connection to the place has ended.
	Lost() error
}

// Command describes a process.
type Command struct {
	Args     []string
	Env      []string // additional variables, "NAME=value"
	Dir      string   // working directory in the place's folder; "": that of the harness, or of the image
	Out, Log string   // files to which standard output and standard error are appended
	Tree     bool     // the program may start others, which signals must reach too
}

// Process is a process that a place has started.
type Process struct {
	PID    int
	In     io.Writer       // standard input
	InPath string          // file through which other programs in the place can write to In; "": there is none
	Ended  <-chan struct{} // closed when the process has ended, or when its place is lost
	Status func() string   // says how it has ended, such as "exit status 1"

	signal func(os.Signal) error // set by Here
}

// HasEnded reports whether Ended is closed.
func (p *Process) HasEnded() bool { return closed(p.Ended) }

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// Signal is the name of a signal, as the command kill knows it.
type Signal string

// The signals. Windows has only Kill.
const (
	Kill      Signal = "KILL"
	Interrupt Signal = "INT"
	Terminate Signal = "TERM"
	Stop      Signal = "STOP"
	Continue  Signal = "CONT"
)

// appendTo opens a file for appending. It creates the file and its folder.
func appendTo(file string) (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return nil, err
	}
	return os.OpenFile(file, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
}
