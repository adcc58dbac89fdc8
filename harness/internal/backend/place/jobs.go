package place

import (
	"bufio"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
)

// shellJob is a process, a TCP connection or the watcher of a file in a shell.
type shellJob struct {
	shell  *Shell
	id     int
	began  chan int // receives the ID of the process group
	ended  chan struct{}
	status string      // set when the job has ended
	data   net.Conn    // gets the bytes that a TCP connection receives; nil for other jobs
	news   atomic.Bool // set if a watcher has seen a matching line since the last fetch
}

// Start implements [Place]. Signals always reach the programs that the process has started, too.
func (s *Shell) Start(ctx context.Context, c Command) (*Process, error) {
	if len(c.Env) > 0 {
		c.Args = slices.Concat([]string{"env"}, c.Env, c.Args)
	}
	return s.begin(ctx, nil, append([]string{"program", c.Dir, c.Out, c.Log}, c.Args...)...)
}

// Dial implements [Place]. The bytes pass through the shell, so the harness needs no other way into the
// network of the place.
func (s *Shell) Dial(ctx context.Context, hostport string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(hostport)
	if err != nil {
		return nil, err
	}
	near, far := net.Pipe()
	tunnel, err := s.begin(ctx, far, "tunnel", host, port)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("connect to %s: %w", hostport, err), near.Close())
	}
	go func() {
		// An error means that the connection or the shell has ended. The caller sees that on its end of the pipe.
		_, _ = io.Copy(tunnel.In, far)
		_ = s.Signal(Kill, tunnel)
	}()
	return near, nil
}

// begin runs a function of the shell as a job, and waits until it has begun.
func (s *Shell) begin(ctx context.Context, data net.Conn, function ...string) (*Process, error) {
	s.mu.Lock()
	s.lastJob++
	j := &shellJob{shell: s, id: s.lastJob, began: make(chan int, 1), ended: make(chan struct{}), data: data}
	s.jobs[j.id] = j
	s.mu.Unlock()
	if err := s.send(fmt.Sprintf("job %d %s", j.id, quote(function...))); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	select {
	case pid, ok := <-j.began:
		if !ok {
			return nil, cmp.Or(s.Lost(), fmt.Errorf("refused on %s", s.Name))
		}
		pipe := s.Path("inputs/" + strconv.Itoa(j.id))
		return &Process{PID: pid, In: j, InPath: pipe, Ended: j.ended, Status: func() string { return j.status }}, nil
	case <-s.ended:
		return nil, s.Lost()
	case <-ctx.Done():
		go j.abandon()
		return nil, fmt.Errorf("no answer on %s: %w", s.Name, ctx.Err())
	}
}

// abandon kills a job whose caller has given up, as soon as it begins. It returns at the latest when the shell ends.
func (j *shellJob) abandon() {
	select {
	case pid, began := <-j.began:
		if began {
			_ = j.shell.Signal(Kill, &Process{PID: pid, Ended: j.ended}) // after an error the shell has ended
		}
	case <-j.shell.ended:
	}
}

// Signal implements [Place].
func (s *Shell) Signal(signal Signal, to ...*Process) error {
	var groups strings.Builder
	for _, p := range to {
		if !p.HasEnded() {
			fmt.Fprintf(&groups, " -%d", p.PID)
		}
	}
	if groups.Len() == 0 {
		return nil
	}
	line := fmt.Sprintf("kill -%s --%s 2>/dev/null", signal, &groups)
	if signal == Stop || signal == Continue { // daemons get these too; the job itself kills them when its program ends
		line += "; strays " + string(signal)
	}
	return s.send(line)
}

// Write writes to the job's standard input.
func (j *shellJob) Write(b []byte) (int, error) {
	var escaped strings.Builder
	for _, c := range b {
		if c < ' ' || c > '~' || c == '\\' {
			fmt.Fprintf(&escaped, `\x%02x`, c)
		} else {
			escaped.WriteByte(c)
		}
	}
	if err := j.shell.send(fmt.Sprintf("enter %d %s", j.id, quote(escaped.String()))); err != nil {
		return 0, err
	}
	return len(b), nil
}

// end marks the job as ended. The caller holds the shell's mutex.
func (j *shellJob) end(status string) {
	j.status = status
	delete(j.shell.jobs, j.id)
	close(j.began)
	close(j.ended)
	if j.data != nil {
		_ = j.data.Close() // never fails
	}
}

// readReports reads the shell's standard error. Lines that are not reports of jobs come from bash, ssh or kubectl.
func (s *Shell) readReports() {
	for lines := bufio.NewReader(s.link.Err); ; {
		line, err := lines.ReadString('\n')
		if to, data := s.report(strings.TrimSpace(line)); to != nil {
			_, _ = to.Write(data) // fails if the caller has closed the connection
		}
		if err != nil {
			return
		}
	}
}

// report handles one line of the shell's standard error. If the line carries TCP data, report returns the connection
// and the data.
func (s *Shell) report(line string) (to net.Conn, data []byte) {
	var id int
	var what, value string
	start := max(0, strings.LastIndex(line, "job ")) // a banner or a profile may have printed text without a newline
	_, err := fmt.Sscanf(line[start:], "job %d %s %s", &id, &what, &value)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch j := s.jobs[id]; {
	case err != nil && line != "":
		s.complaints = append(s.complaints[max(0, len(s.complaints)-2):], line)
	case j == nil:
	case what == "began":
		if pid, err := strconv.Atoi(value); err == nil {
			j.began <- pid
		}
	case what == "saw":
		j.news.Store(true)
	case what == "ended":
		j.end("exit status " + value)
	case what == "data":
		if data, err = base64.StdEncoding.DecodeString(value); err == nil {
			return j.data, data
		}
		j.end(err.Error())
	}
	return nil, nil
}

func (s *Shell) complaint() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.complaints, " ")
}
