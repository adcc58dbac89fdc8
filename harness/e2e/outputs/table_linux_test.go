package outputs

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"gossiprpc/internal/needs"
)

// The bad states of an output.
const (
	closed    = "closed"
	neverRead = "never read"
	full      = "full"
	readOnly  = "read-only"
	inUse     = "in use"
)

// earlier is the data that an output has before the process starts.
const earlier = "earlier data\n"

// TestBadOutputs tries each program with each of its outputs in each bad state. The process must use the output, go on
// answering, end on SIGTERM, and leave the earlier data. The exit code is 1 if a result, a record or a verdict is lost.
func TestBadOutputs(t *testing.T) {
	all := []string{node, monitor, provider}
	tests := map[string]func(*testing.T){}
	for _, output := range []struct {
		name     string
		programs []string // those that have this output
		try      func(p *process, state string)
	}{
		{"standard output", all, func(p *process, state string) { tryStream(p, &p.stdout, state) }},
		{"log", all, func(p *process, state string) { tryStream(p, &p.stderr, state) }},
		{"record", all, tryRecord},
		{"results", []string{monitor}, tryResults},
		{"collect", []string{node, monitor}, tryCollect},
		{"hook", []string{node}, tryHook},
	} {
		for _, program := range output.programs {
			for _, state := range []string{closed, neverRead, full, readOnly, inUse} {
				tests[program+"/"+output.name+"/"+state] = func(t *testing.T) { output.try(prepare(t, program), state) }
			}
		}
	}
	atOnce(t, tests)
}

// tryStream tries standard output or the log.
func tryStream(p *process, stream **os.File, state string) {
	p.write("output", earlier)
	switch state {
	case closed:
		r, w := pipe(p.T)
		check(p.T, r.Close())
		*stream = w
	case neverRead:
		_, *stream = filledPipe(p.T)
	case full:
		*stream = open(p.T, "/dev/full", os.O_WRONLY)
	case readOnly:
		*stream = open(p.T, p.file("output"), os.O_RDONLY)
	case inUse:
		*stream = open(p.T, p.file("output"), os.O_WRONLY|os.O_APPEND)
		other := prepare(p.T, p.program)
		other.stdout, other.stderr = *stream, *stream
		defer other.start().terminate()
	}
	p.start().terminate()
	p.keeps("output")
}

func tryRecord(p *process, state string) {
	const file = "data/flight.rec"
	p.args = append(p.args, "--record", p.file(file))
	if state == inUse {
		other := prepare(p.T, p.program, "--record", p.file(file))
		check(p.T, os.Mkdir(p.file("data"), 0o755))
		other.start().await("the record begins", func() bool { return p.read(file) != "" })
		p.start().terminateWith(1)
		other.terminate()
		p.hasRecord(file, other.address, true)
		p.warned("record")
		return
	}
	p.startWith(file, state)
	if state == closed { // the open file has moved with its folder
		p.terminate()
		return
	}
	p.terminateWith(1)
	p.keeps(file, file+".1")
	p.warned("record")
}

func tryResults(p *process, state string) {
	const file = "data/results.txt"
	p.args = append(p.args, "--results", p.file(file))
	p.startWith(file, state)
	if state != inUse {
		p.seesDeath()
		p.terminateWith(1)
		p.says(&p.log, "Consensus Achieved")
		if state != closed {
			p.keeps(file)
		}
		if state == neverRead {
			p.says(&p.log, "a disk may hang")
		} else {
			p.warned("cannot write the file")
		}
		return
	}
	other := prepare(p.T, monitor, "--results", p.file(file)).start()
	for _, m := range []*process{p, other} {
		m.seesDeath()
		m.says(&m.out, "Consensus")
		m.terminate()
	}
	p.keeps(file)
	if got := p.read(file); strings.Count(got, "Consensus Achieved") != 2 {
		p.Errorf("%s has %q, want the results of both monitors", file, got)
	}
}

// tryCollect tries the file that the command collect replaces.
func tryCollect(p *process, state string) {
	file := map[string]string{node: "data/digestList.json", monitor: "data/states.json"}[p.program]
	p.shell = "cd data"
	p.startWith(file, state)
	processes := []*process{p}
	if state == inUse {
		other := prepare(p.T, p.program)
		other.dir = p.file("data")
		processes = append(processes, other.start())
	}
	for _, q := range processes {
		q.types("collect\nnonsense")
	}
	for _, q := range processes {
		q.says(&q.out, "nonsense")
		switch state {
		case neverRead:
			q.terminateWith(1)
		case full, readOnly: // once the process has reported the failure, its exit code need not
			q.await("collect has failed", func() bool {
				return strings.Contains(q.out.String(), "collect: ") || strings.Contains(q.log.String(), "not written")
			})
			fallthrough
		default:
			q.terminate()
		}
	}
	if state == full || state == readOnly {
		p.keeps(file)
		p.warned("cannot write the file")
	} else if got := p.read(file); state == inUse && !strings.HasPrefix(got, "{") {
		p.Errorf("%s has %q, want JSON", file, got)
	}
}

func tryHook(p *process, state string) {
	p.write("output", earlier)
	p.args = append(p.args, "--on-verdict", "echo >began; "+map[string]string{
		closed:    "exec <&- >&- 2>&-; sleep 600",
		neverRead: "mkfifo pipe; echo >pipe",
		full:      "head -c 10000000 /dev/zero; echo >/dev/full",
		readOnly:  "chmod a-w output; echo >output",
		inUse:     "flock output flock output true",
	}[state])
	p.start().seesDeath()
	p.await("the hook begins", func() bool { return p.read("began") != "" })
	if state == full || state == readOnly {
		p.says(&p.log, "--on-verdict failed")
		p.terminate()
	} else {
		p.terminateWith(1)
	}
	p.keeps("output")
}

// startWith starts the process with earlier data in a file, and puts the file into a bad state. For inUse, the caller
// starts the other process.
func (p *process) startWith(file, state string) {
	p.Helper()
	p.write(file, earlier)
	folder := filepath.Dir(p.file(file))
	switch state {
	case neverRead:
		check(p.T, lease(open(p.T, p.file(file), os.O_RDONLY)))
	case full:
		p.shell += "\nulimit -f 0"
	case readOnly:
		check(p.T, os.Chmod(p.file(file), 0o444))
		protect(p.T, folder)
	}
	p.start()
	if state == closed { // the folder is taken away
		check(p.T, os.Rename(folder, folder+".gone"))
	}
}

// lease blocks each process that opens the file for writing, as a file server that hangs would. It fails if the file is
// open for writing already.
func lease(f *os.File) error {
	_, err := unix.FcntlInt(f.Fd(), unix.F_SETLEASE, unix.F_RDLCK)
	return err
}

// The subtests of TestBadOutputs start processes at the same time, which must not keep one of them from its lease.
func TestLeaseWhileProcessesStart(t *testing.T) {
	needs.Program(t, "true")
	var starting errgroup.Group
	var started atomic.Int32
	const processes = 100
	for range processes {
		starting.Go(func() error {
			defer started.Add(1)
			return exec.Command("true").Run()
		})
	}
	p := &process{T: t, dir: t.TempDir()}
	for n := 1; n == 1 || started.Load() < processes; n++ {
		p.write("output", earlier)
		f, err := os.Open(p.file("output"))
		check(t, err)
		if err := errors.Join(lease(f), f.Close(), os.Remove(f.Name())); err != nil {
			t.Errorf("lease %d: %v", n, err)
			break
		}
	}
	check(t, starting.Wait())
}

// protect makes a folder read-only, and checks that a process cannot create a file in it.
func protect(t *testing.T, folder string) {
	t.Helper()
	check(t, os.Chmod(folder, 0o555))
	t.Cleanup(func() { check(t, os.Chmod(folder, 0o755)) })
	probe := exec.Command("touch", filepath.Join(folder, "probe"))
	check(t, startUnprivileged(probe))
	if probe.Wait() == nil {
		t.Fatalf("%s is not read-only", folder)
	}
}

func (p *process) write(file, text string) {
	p.Helper()
	check(p.T, os.MkdirAll(filepath.Dir(p.file(file)), 0o755))
	// A process that another test starts meanwhile would inherit the open file until its exec, and make a lease fail.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	check(p.T, os.WriteFile(p.file(file), []byte(text), 0o644))
}

// keeps checks that one of the files begins with the earlier data.
func (p *process) keeps(files ...string) {
	p.Helper()
	if !slices.ContainsFunc(files, func(file string) bool { return strings.HasPrefix(p.read(file), earlier) }) {
		p.Errorf("the earlier data is gone: %s has %.40q", files[0], p.read(files[0]))
	}
}

// warned checks that the log has a warning with these words.
func (p *process) warned(words string) {
	p.Helper()
	for line := range strings.Lines(p.log.String()) {
		if _, message, ok := strings.Cut(line, "level=WARN"); ok && strings.Contains(message, words) {
			return
		}
	}
	p.Errorf("no warning with %q in the log:\n%s", words, &p.log)
}

func open(t *testing.T, path string, flag int) *os.File {
	t.Helper()
	f, err := os.OpenFile(path, flag, 0)
	check(t, err)
	t.Cleanup(func() { f.Close() })
	return f
}

func pipe(t *testing.T) (r, w *os.File) {
	t.Helper()
	r, w, err := os.Pipe()
	check(t, err)
	t.Cleanup(func() {
		if err := errors.Join(r.Close(), w.Close()); !errors.Is(err, os.ErrClosed) {
			check(t, err)
		}
	})
	return r, w
}

// filledPipe returns a pipe in which the next write blocks.
func filledPipe(t *testing.T) (r, w *os.File) {
	t.Helper()
	r, w = pipe(t)
	size, err := unix.FcntlInt(w.Fd(), unix.F_GETPIPE_SZ, 0)
	check(t, err)
	_, err = w.WriteString(strings.Repeat("\n", size))
	check(t, err)
	return r, w
}
