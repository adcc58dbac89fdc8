package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/support/pollhook"
	"gossiprpc/internal/gossip"
)

// process is the monitor, the provider or a node. It keeps its state across restarts.
type process struct {
	Role
	Seat

	lives    int            // number of starts
	last     *place.Process // nil before the first start
	started  time.Time      // time of the last start
	logged   int64          // size of the log before the last life
	recalled int            // bytes of output that Declared has already read
	view     harness.View   // the node's last answer: see loggedView
	changes  int            // number of starts and logged changes before that answer
	down     bool           // not started yet, or ended by the harness
	paused   bool
	left     bool          // told to leave in this life; it is down, but may still exist while it is paused
	seeds    []*process    // the nodes that ran when this one was added
	toType   string        // the line that typeLines has yet to type in this life
	spent    time.Duration // processor time of the lives that have ended
}

func (p *process) address() gossip.Address { return gossip.Address(p.hostport()) }

// log returns the file that receives the standard error of all lives.
func (p *process) log() string { return p.Name + ".log" }

func running(p *process) bool { return !p.down }

func awake(p *process) bool { return !p.down && !p.paused }

// only returns the processes for which keep is true.
func only(all []*process, keep func(*process) bool) []*process {
	return slices.DeleteFunc(slices.Clone(all), func(p *process) bool { return !keep(p) })
}

// portTaken matches the errors of Unix and Windows for a port that is in use.
var portTaken = regexp.MustCompile("in use|Only one usage of each socket address")

// Retry calls start, and tries again if another program has taken one of the chosen ports. It makes three attempts.
func Retry(start func() (*Cluster, error)) (harness.Cluster, error) {
	for try := 1; ; try++ {
		c, err := start()
		if err == nil {
			return c, nil
		}
		if try == 3 || !portTaken.MatchString(err.Error()) { // the error is a line of a log
			return nil, err
		}
	}
}

// launch starts all processes, and then waits until they listen.
func (c *Cluster) launch(ctx context.Context, ps ...*process) error {
	for _, p := range ps {
		if err := c.spawn(ctx, p); err != nil {
			return err
		}
	}
	for _, p := range ps {
		if err := pollhook.Do(ctx, func() error { return c.awaitListening(ctx, p) }); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) spawn(ctx context.Context, p *process) error {
	if err := errors.Join(c.prepare(ctx, p), c.setEnded(p, false)); err != nil {
		return fmt.Errorf("start %s: %w", p.Name, err)
	}
	p.lives++
	p.started = time.Now()
	var started *place.Process
	err := pollhook.Do(ctx, func() (err error) {
		started, err = p.Place.Start(ctx, c.command(p))
		return err
	})
	if err != nil {
		return fmt.Errorf("start %s: %w", p.Name, err)
	}
	p.last, p.down, p.paused, p.left = started, false, false, false
	p.toType = c.options.Instead[p.Name].Typed
	c.follow(p)
	if c.spec.Alone() { // the first read of a file is slow, so do it before a poll with a time limit needs it
		_, err = c.opinions(ctx, p)
	}
	return err
}

func (c *Cluster) awaitListening(ctx context.Context, p *process) error {
	every := 20 * time.Millisecond
	if p.Kind == Original { // each probe starts programs in the container, which compete with Python's own start
		every = 250 * time.Millisecond
	}
	err := live.PollFor(ctx, p.Name+" to listen", live.Patience, every, func() (bool, error) {
		ended := p.last.HasEnded() // before the log is read, so that the log is complete
		up, err := c.listens(ctx, p)
		if !up && ended && err == nil {
			err = fmt.Errorf("%s did not start %s", p.Name, c.ending(ctx, p))
		}
		return up, err
	})
	return c.blame(ctx, p, err)
}

// prepare gives a process a place with all the files that it needs.
func (c *Cluster) prepare(ctx context.Context, p *process) error {
	if p.Place.Lost() != nil {
		seats, err := c.newSeats(ctx, p.Role)
		if err != nil {
			return err
		}
		c.seat(p, seats[0])
	}
	if err := p.Place.Fetch(ctx, p.log()); err != nil {
		return err
	}
	if info, err := os.Stat(c.copyOf(p.log())); err == nil {
		p.logged = info.Size()
	}
	if c.record(p, 1) != "" {
		if err := os.MkdirAll(c.copyOf(harness.RecordFolder), 0o755); err != nil {
			return err
		}
	}
	if file, text := c.config(p); text != nil {
		if err := p.Place.Write(ctx, file, text, 0o644); err != nil {
			return err
		}
	}
	return errors.Join(c.giveAccess(ctx, p), c.installMember(ctx, p), c.installContestant(ctx, p))
}

// listens reports whether a process accepts connections.
func (c *Cluster) listens(ctx context.Context, p *process) (bool, error) {
	if p.Kind == Contestant { // it may use any port; awaitContestants waits for its first opinions
		return true, nil
	}
	if p.Kind == Own || p.Kind == Original {
		conn, err := p.probe(ctx)
		if err != nil {
			return false, p.Place.Lost()
		}
		return true, conn.Close()
	}
	log, err := c.lastLog(ctx, p)
	if err != nil || p.Kind != Ours {
		return strings.Contains(log, "listening on "), err
	}
	line := ready.FindStringSubmatch(log)
	if line != nil && line[1] != p.hostport() { // other nodes could not find it, and test cases would never end
		return false, fmt.Errorf("%s reports a wrong name, want %s: %q", p.Name, p.hostport(), line[0])
	}
	return line != nil, nil
}

// ready matches the line that our processes log when they listen. It has the process's own name.
var ready = regexp.MustCompile(`(?m)^listening on .* as (.*)\n`)

// Ended returns an error if a process has ended by itself, or if its place is lost.
func (c *Cluster) Ended() error {
	i := slices.IndexFunc(c.all, func(p *process) bool { return !p.down && p.last.HasEnded() })
	if i < 0 {
		return nil
	}
	p, ctx := c.all[i], context.Background()
	ending := c.ending(ctx, p)
	if err := p.Place.Lost(); err != nil {
		return fmt.Errorf("%s: %w", p.Name, err)
	}
	return c.blame(ctx, p, fmt.Errorf("%s %w %s", p.Name, harness.ErrEnded, ending))
}

// ending describes how a process has ended, with the last line of its log.
func (c *Cluster) ending(ctx context.Context, p *process) string {
	status := "(" + p.last.Status() + ")"
	if p.Machine != "" {
		status = "on " + p.Machine + " " + status
	}
	if p.Kind == Own || p.Kind == Contestant { // blame adds its output
		return status
	}
	log, err := c.lastLog(ctx, p)
	if err != nil {
		log = err.Error()
	}
	log = strings.TrimSpace(log)
	last := log[strings.LastIndexByte(log, '\n')+1:]
	if greeting.MatchString(last) {
		return status
	}
	return status + ": " + last
}

// greeting matches the lines that our processes log at their start, which never explain an exit.
var greeting = regexp.MustCompile(`^(listening on|using key|using certificates|no key in)`)

// blame adds the last output to an error about a user's program. It returns errors about other
// processes, and about a run that was stopped, unchanged.
func (c *Cluster) blame(ctx context.Context, p *process, err error) error {
	if err == nil || p.Kind != Own && p.Kind != Contestant || errors.Is(err, context.Canceled) {
		return err
	}
	if lost := p.Place.Fetch(ctx, p.log()); lost != nil {
		return errors.Join(err, lost)
	}
	return harness.Unmet(fmt.Errorf("%w\n%s", err, usernode.LastWords(c.copyOf(p.log()), p.logged)))
}
