package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/backend/usernode"
)

// Options say what to check.
type Options struct {
	Command  string        // starts the program: see package usernode
	Protocol protocol.Spec // that the provider names
	Seed     uint64        // chooses what the check may choose, such as places in the ring
	Until    int           // the last step to climb; 0: all
	Folder   string        // for the program's output and all messages; made if it does not exist
	MaxLog   int64         // size at which Command cuts off the output, for explanations; 0: own.MaxLog
	// KeepSpeed makes a test case without a clear result an error. Otherwise it runs again with longer intervals, at
	// which a slow program may pass.
	KeepSpeed bool
	// Doing is called when a long step begins with another part. Optional.
	Doing func(what string)
	// Began is called when a step begins, with the time that a good program needs for it. Ended is called
	// when it has ended. Both are optional.
	Began func(s Step, usual time.Duration)
	Ended func(s Step)
}

// step is a step of the ladder.
type step struct {
	title string
	// usual is how long a good program needs.
	usual func(protocol.Timing) time.Duration
	// In run the check plays that many peers. Without run the program takes part in whole clusters.
	peers int
	run   func(*stepEnvironment) error
}

// runningCheck is a check under way.
type runningCheck struct {
	options Options
	nodes   *usernode.Nodes
	params  catalog.Parameters
}

// Steps returns the number of steps.
func Steps() int { return len(ladder) }

// speed divides the intervals if the command takes them.
const speed = 5

// FastTiming returns the intervals of a program whose command takes them.
func FastTiming() protocol.Timing { return protocol.DefaultTiming().Scaled(speed) }

// Run checks a program. The report says what it does wrong. An error means that the command cannot start a
// node, or that the check itself has failed.
func Run(ctx context.Context, o Options) (Report, error) {
	c := &runningCheck{options: o, params: catalog.DefaultParameters(o.Protocol)}
	r := Report{
		Version: FormatVersion, Command: o.Command, Protocol: o.Protocol.Name, Seed: o.Seed, Folder: o.Folder,
		Steps: make([]Step, len(ladder)),
	}
	for i, s := range ladder {
		r.Steps[i] = Step{Number: i + 1, Title: s.title, Status: NotReached}
	}
	last := len(ladder)
	if o.Until > 0 {
		last = min(last, o.Until)
	}
	err := c.prepare()
	for i := 0; i < last && err == nil && r.Failed() == nil; i++ {
		err = c.take(ctx, &r.Steps[i])
	}
	if err != nil {
		r.Problem = err.Error()
	}
	return r, err
}

// ErrCommand is wrapped by errors about a command that cannot start nodes.
var ErrCommand = errors.New("the command cannot start a node")

func (c *runningCheck) prepare() (err error) {
	if runtime.GOOS == "windows" {
		return fmt.Errorf("%w: check needs a Unix shell. On Windows, run gossiprpc for Linux in WSL (wsl --install)",
			ErrCommand)
	}
	if c.nodes, err = usernode.New(c.options.Command, usernode.All); err != nil {
		return fmt.Errorf("%w: %w", ErrCommand, err)
	}
	if err := c.nodes.Check(c.params, false); err != nil {
		return fmt.Errorf("%w: %w", ErrCommand, err)
	}
	fast := c.params
	fast.Timing = fast.Timing.Scaled(speed)
	if c.nodes.Check(fast, false) == nil {
		c.params = fast
	}
	return os.MkdirAll(c.options.Folder, 0o755)
}

// take takes one step, and sets its result.
func (c *runningCheck) take(ctx context.Context, s *Step) error {
	rung := ladder[s.Number-1]
	if c.options.Began != nil {
		c.options.Began(*s, rung.usual(c.params.Timing))
	}
	began := time.Now()
	err := c.runStep(ctx, s.Number, rung)
	s.Seconds = time.Since(began).Round(time.Millisecond).Seconds()
	var f failure
	switch {
	case errors.As(err, &f):
		s.Status, s.Explanation = Fail, &f.Explanation
		f.Hint = cmp.Or(c.fullLog(s.Number, f.Run), f.Hint)
	case err != nil:
		return fmt.Errorf("step %d: %w", s.Number, err)
	default:
		s.Status = Pass
	}
	if c.options.Ended != nil {
		c.options.Ended(*s)
	}
	return nil
}

func (c *runningCheck) runStep(ctx context.Context, number int, rung step) error {
	if rung.run == nil {
		return c.clusters(ctx)
	}
	for try := 1; ; try++ {
		s, err := c.newStepEnvironment(ctx, number, rung.peers)
		if err != nil {
			return err
		}
		if err = errors.Join(rung.run(s), s.close()); try == 3 || !errors.Is(err, errPortTaken) {
			return err
		}
	}
}
