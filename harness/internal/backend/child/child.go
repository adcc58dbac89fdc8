// Package child runs programs that end with this process, even if this process is killed.
//
// It starts one more process, the guard, which kills the programs. The guard's standard input
// closes when this process has ended.
package child

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
)

// Process is a program that was started.
type Process struct {
	*exec.Cmd
	In    io.WriteCloser  // standard input
	Out   *bufio.Reader   // standard output; nil if the command has its own output
	Ended <-chan struct{} // closed when the program has ended; ProcessState is then set

	out   *os.File
	err   error     // result of Wait
	guard *exec.Cmd // leads a process group for this program only; nil: there is none
}

// guard starts the guard. The command that it returns holds the guard's standard input open.
var guard = sync.OnceValues(func() (*exec.Cmd, error) {
	cmd, _, err := startGuard()
	return cmd, err
})

// startGuard starts a guard, and returns it with its standard input. It waits until a signal to the guard's process
// group can no longer end the guard.
func startGuard() (*exec.Cmd, io.Closer, error) {
	cmd := newGuard()
	in, errIn := cmd.StdinPipe()
	out, errOut := cmd.StdoutPipe()
	err := errors.Join(errIn, errOut)
	if err == nil {
		err = cmd.Start()
	}
	if err == nil && hasGroups {
		_, err = io.Copy(io.Discard, out)
	}
	return cmd, in, err
}

// Start starts a command. A Ctrl-C at the terminal does not reach the program.
func Start(cmd *exec.Cmd) (*Process, error) {
	p := &Process{Cmd: cmd}
	g, err := guard()
	if err != nil {
		return nil, fmt.Errorf("start %s: guard: %w", filepath.Base(cmd.Path), err)
	}
	if err := p.startWith(g, func() {}); err != nil {
		return nil, fmt.Errorf("start %s: %w", filepath.Base(cmd.Path), err)
	}
	return p, nil
}

// StartTree is like Start, but for programs that start others, such as shells. [Process.Signal]
// reaches all of them. When the program has ended, the others are killed. Windows has no such groups:
// there, StartTree is the same as Start.
func StartTree(cmd *exec.Cmd) (*Process, error) {
	if !hasGroups {
		return Start(cmd)
	}
	g, end, err := startGuard()
	if err != nil {
		return nil, fmt.Errorf("guard: %w", err)
	}
	p := &Process{Cmd: cmd, guard: g}
	if err := p.startWith(p.guard, func() { _ = end.Close(); _ = p.guard.Wait() }); err != nil {
		return nil, fmt.Errorf("start %s: %w", filepath.Base(cmd.Path), err)
	}
	return p, nil
}

// Signal sends a signal to the program. After StartTree it also reaches the programs that this one
// has started. It returns os.ErrProcessDone if the program has ended.
func (p *Process) Signal(s os.Signal) error {
	if p.guard == nil {
		return p.Process.Signal(s)
	}
	select {
	case <-p.Ended:
		return os.ErrProcessDone
	default:
		return signalGroup(p.guard.Process.Pid, s)
	}
}

// startWith starts the program in the guard's process group. It calls then when the program has ended,
// or could not be started.
func (p *Process) startWith(g *exec.Cmd, then func()) (err error) {
	defer func() {
		if err != nil {
			then()
		}
	}()
	join(p.Cmd, g.Process)
	if p.In, err = p.StdinPipe(); err != nil {
		return err
	}
	if p.Stdout == nil {
		// A StdoutPipe would not do: Wait closes it and discards unread output.
		out, in, err := os.Pipe()
		if err != nil {
			return err
		}
		defer in.Close()
		p.Stdout, p.out, p.Out = in, out, bufio.NewReader(out)
	}
	if err := p.Cmd.Start(); err != nil {
		_ = p.out.Close() // nil if the command has its own output
		return err
	}
	ended := make(chan struct{})
	p.Ended = ended
	go func() {
		defer close(ended)
		p.err = p.Wait()
		then()
	}()
	return nil
}

// Ask writes a line to the program and returns the line that the program answers.
func (p *Process) Ask(line string) (answer []byte, err error) {
	if _, err = io.WriteString(p.In, line+"\n"); err == nil {
		answer, err = p.Out.ReadBytes('\n')
	}
	if err != nil {
		return nil, fmt.Errorf("%s does not answer: %w", filepath.Base(p.Path), err)
	}
	return answer, nil
}

// End closes the program's standard input and waits until the program has ended.
func (p *Process) End() error {
	_ = p.In.Close() // already closed if the program has ended
	<-p.Ended
	_ = p.out.Close() // nil if the command has its own output
	return p.err
}
