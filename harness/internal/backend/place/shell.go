package place

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	_ "embed" // for the functions of the shell
	"fmt"
	"io"
	"math"
	"os/exec"
	"strings"
	"sync"
	"time"

	"gossiprpc/harness/internal/backend/child"
	"gossiprpc/harness/internal/backend/usernode"
)

//go:embed shell.sh
var functions string

const (
	answerLimit = time.Minute     // timeout for one command
	endLimit    = 5 * time.Second // timeout for the shell's exit after its input is closed
)

// Shell is a Place that uses one long-running bash. Starting a program in a container or over SSH takes 100 ms
// or more, but a kill must take effect at once. When the shell's input closes, the shell kills its processes and
// removes its folder.
type Shell struct {
	Name string // for messages, such as "pod node-1"
	Run  string // the run's folder, on this machine
	Temp string // parent of the shell's temporary folder; bash expands it
	// OwnContainer says that the shell is the first process of a container, and runs one program at a time. Stop,
	// Continue and the program's end then also hit the daemons that the program has started.
	OwnContainer bool

	link    Link
	folder  string
	ahead   time.Duration
	ended   chan struct{} // closed when all output has been read
	mark    string        // random text that marks the end of a command's output
	turn    chan struct{} // semaphore: one command runs at a time
	answers chan shellAnswer
	sending sync.Mutex

	fetching sync.Mutex
	fetched  map[string]int // bytes copied so far, by file

	following sync.Mutex
	watchers  map[string]*shellJob // by file

	mu      sync.Mutex
	jobs    map[int]*shellJob
	lastJob int
	// complaints has the last lines of the shell's standard error, apart from its status messages to the harness.
	complaints []string
}

// Link is a connection to a bash.
type Link struct {
	In       io.WriteCloser
	Out, Err io.Reader // both end when the shell has ended
	Break    func()    // ends the connection by force
}

type shellAnswer struct {
	text []byte
	ok   bool
}

// Open connects to the bash that a command reaches, such as "ssh lab1 bash".
func (s *Shell) Open(ctx context.Context, cmd *exec.Cmd) error {
	out, toOut := io.Pipe()
	complaints, toErr := io.Pipe()
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = toOut, toErr, time.Second
	p, err := child.Start(cmd)
	if err != nil {
		return fmt.Errorf("%s: %w", s.Name, err)
	}
	go func() {
		<-p.Ended
		_, _ = toOut.Close(), toErr.Close() // closing a pipe cannot fail
	}()
	return s.Connect(ctx, Link{p.In, out, complaints, func() { _ = p.Process.Kill() }})
}

// Connect prepares the bash at the other end of a link. After an error the link is closed.
func (s *Shell) Connect(ctx context.Context, l Link) error {
	s.link, s.mark, s.ended = l, rand.Text(), make(chan struct{})
	s.turn, s.answers = make(chan struct{}, 1), make(chan shellAnswer, 1)
	s.jobs, s.fetched, s.watchers = map[int]*shellJob{}, map[string]int{}, map[string]*shellJob{}
	go s.listen()
	_, err := s.Ask(ctx, functions+":") // discards whatever the user's profile prints
	var folder []byte
	begin := "begin " + s.Temp
	if s.OwnContainer {
		begin += " own-container"
	}
	if err == nil {
		folder, err = s.Ask(ctx, begin)
	}
	if err == nil {
		s.ahead, err = s.readClock(ctx)
	}
	if s.folder = string(folder); err != nil {
		s.Close()
	}
	return err
}

// listen reads the shell's output until the shell has ended.
func (s *Shell) listen() {
	var reading sync.WaitGroup
	reading.Go(s.readAnswers)
	s.readReports()
	reading.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.ended)
	for _, j := range s.jobs {
		j.end("its place is lost")
	}
}

func (s *Shell) readAnswers() {
	var text []byte
	for lines := bufio.NewReader(s.link.Out); ; {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return
		}
		before, status, last := bytes.Cut(line, []byte(s.mark))
		if text = append(text, before...); last {
			s.answers <- shellAnswer{text, string(status) == "0\n"}
			text = nil
		}
	}
}

// send writes a command line to the shell, followed by the input for that command.
func (s *Shell) send(line string, input ...byte) error {
	s.sending.Lock()
	defer s.sending.Unlock()
	if _, err := s.link.In.Write(append([]byte(line+"\n"), input...)); err != nil {
		s.awaitEnd()
		return s.Lost()
	}
	return nil
}

// Ask runs a command and returns its output. If the command fails, the error has that output.
func (s *Shell) Ask(ctx context.Context, command string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	return s.ask(ctx, command, nil)
}

func (s *Shell) ask(ctx context.Context, command string, input []byte) ([]byte, error) {
	answered := make(chan shellAnswer, 1)
	select {
	case s.turn <- struct{}{}:
		go s.exchange(command, input, answered)
	case <-ctx.Done():
	}
	select {
	case a := <-answered:
		if !a.ok {
			return nil, fmt.Errorf("%s: %s", s.Name, cmp.Or(string(bytes.TrimSpace(a.text)), "a command has failed"))
		}
		return a.text, nil
	case <-s.ended:
		return nil, s.Lost()
	case <-ctx.Done():
		return nil, fmt.Errorf("%s does not answer: %w", s.Name, ctx.Err())
	}
}

// exchange sends a command and waits for its output. It holds the semaphore even if the caller has given up, so that
// the next command cannot receive this output.
func (s *Shell) exchange(command string, input []byte, answered chan<- shellAnswer) {
	defer func() { <-s.turn }()
	_ = s.send(command+" 2>&1; echo "+s.mark+"$?", input...) // after an error the shell has ended
	select {
	case a := <-s.answers:
		answered <- a
	case <-s.ended:
	}
}

// Lost implements [Place].
func (s *Shell) Lost() error {
	if !closed(s.ended) {
		return nil
	}
	return fmt.Errorf("no connection to %s: %s", s.Name, cmp.Or(s.complaint(), "it has ended"))
}

// Close ends the shell, and with it the processes.
func (s *Shell) Close() {
	_ = s.link.In.Close() // closed already if the shell has ended
	s.awaitEnd()
}

func (s *Shell) awaitEnd() {
	select {
	case <-s.ended:
	case <-time.After(endLimit): // the connection may be broken
	}
	s.link.Break()
	<-s.ended
}

// quote returns the words of a command for bash.
func quote(words ...string) string {
	quoted := make([]string, len(words))
	for i, w := range words {
		quoted[i] = usernode.Quote(w)
	}
	return strings.Join(quoted, " ")
}

// Ahead implements [Place].
func (s *Shell) Ahead() time.Duration { return s.ahead }

// readClock returns a lower bound for how far the shell's clock is ahead, from a few round trips. It returns 0 if the
// clocks may be equal. A higher estimate could date the start of a process after its first event.
func (s *Shell) readClock(ctx context.Context) (time.Duration, error) {
	least, most := time.Duration(math.MinInt64), time.Duration(math.MaxInt64)
	for range 5 {
		asked := time.Now()
		text, err := s.Ask(ctx, `printf %s "${EPOCHREALTIME:-$(date +%s.%N)}"`) // bash 4 lacks the variable
		answered := time.Now()
		if err != nil {
			return 0, err
		}
		since, err := time.ParseDuration(strings.Replace(string(text), ",", ".", 1) + "s") // some locales have commas
		if err != nil {
			return 0, fmt.Errorf("the clock of %s says %q, want seconds since 1970", s.Name, text)
		}
		there := time.Unix(0, 0).Add(since)
		least, most = max(least, there.Sub(answered)), min(most, there.Sub(asked))
	}
	if least <= 0 && most >= 0 {
		return 0, nil
	}
	return least, nil
}
