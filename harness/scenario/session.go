package scenario

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
)

// Session is a running cluster that is controlled one command at a time. It records the commands
// as a script, with the time that passed between them. A Session belongs to one goroutine.
type Session struct {
	run     *run
	cancel  context.CancelFunc
	script  strings.Builder
	last    time.Duration // when the script's last command ended
	verdict harness.Verdict
	reasons []string
}

// Open starts a cluster with the nodes and protocol from the options, in a new run's folder.
func Open(ctx context.Context, o Options) (*Session, error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	o.Seed = cmp.Or(o.Seed, 1+rand.N(uint64(1<<31)))
	o.Name = cmp.Or(o.Name, "lab")
	f, err := newRunFolder(o.Runs, fmt.Sprintf("%s-%s-%d", o.Name, o.Protocol, o.Nodes), time.Now())
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	s := &Session{run: newRun(ctx, o, f, syntax.Script{}), cancel: cancel}
	if err := s.Do(fmt.Sprintf("cluster %d %s seed=%d", o.Nodes, o.Protocol, o.Seed)); err != nil {
		cancel()
		return nil, errors.Join(err, f.close())
	}
	return s, nil
}

// Do runs one line of a script that acts on the cluster. An error that wraps [ErrScript] means that the line is
// invalid. The session continues after any error, except one from the cluster line.
func (s *Session) Do(line string) error {
	return s.do(line, func(c syntax.Command) bool { return c.IsAction() || c.Has(syntax.Setup) })
}

// Try is like [Session.Do] but accepts all commands of the language, including those that
// wait or expect. It reports whether the line's expectation was met. If it was not, the
// session continues, and its verdict says so.
func (s *Session) Try(line string) (met bool, err error) {
	err = s.do(line, func(c syntax.Command) bool { return c.Name != "" })
	switch {
	case err == nil:
		return true, nil
	case errors.Is(err, errStoodStill):
		s.run.findings.doubt("%s: %v", line, err)
		return false, nil
	case isUnmet(err):
		s.Wrong(fmt.Sprintf("%s: %v", line, err))
		return false, nil
	}
	return false, err
}

func (s *Session) do(text string, allowed func(syntax.Command) bool) error {
	name, args, err := ReadLine(text)
	if err != nil {
		return err
	}
	if !allowed(syntax.Lookup(name)) {
		return fmt.Errorf("%w: %q is not allowed here, want one of %s", ErrScript, name, syntax.List(allowed))
	}
	passed := s.run.log.elapsed() - s.last
	if err := s.run.execute(line{name, args}, false); err != nil {
		return err
	}
	if name != "cluster" && passed >= time.Millisecond {
		// Times in scripts are those at SPEED=1.
		atSpeed1 := time.Duration(float64(passed) * s.run.setup.options.Speed)
		fmt.Fprintf(&s.script, "sleep %v\n", atSpeed1.Round(time.Millisecond))
	}
	if spec := s.run.setup.spec; name == "cluster" && !spec.Alone() && spec.Protocol.Decides() &&
		!slices.Contains(args, "monitor=on") {
		text = fmt.Sprint(line{name, args}, " monitor=on") // gossiprpc scenario gives this detector no monitor by itself
	}
	fmt.Fprintln(&s.script, text)
	s.last = s.run.log.elapsed()
	return nil
}

// During watches the monitor's verdicts while do runs. do must not use the session.
func (s *Session) During(do func()) error {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		do()
	}()
	defer func() { <-ended }()
	return s.run.poller.until("something else to end", syntax.MaxSpan, func() (bool, string, error) {
		select {
		case <-ended:
			return true, "", nil
		default:
			return false, "", nil
		}
	})
}

// Until watches the monitor's verdicts until done returns true. If that takes longer than limit, the error
// [harness.Blames] the cluster. what, and the detail that done returns, are texts for people.
func (s *Session) Until(what string, limit time.Duration, done func() (ok bool, detail string, err error)) error {
	s.run.findings.countExpectation()
	return s.run.poller.until(what, limit, done)
}

// Wrong records an error that makes the session fail.
func (s *Session) Wrong(text string) { s.run.findings.fail("%s", text) }

// Judge returns the verdict on the session, and the reasons if it did not pass. Both are
// kept in the session's folder. err is the error that ended the session early, or nil.
func (s *Session) Judge(err error) (harness.Verdict, []string) {
	s.verdict, s.reasons = s.run.findings.verdict(err)
	return s.verdict, s.reasons
}

// Verdicts returns the number of failure verdicts seen, and for each excuse the number of
// false verdicts that it excused.
func (s *Session) Verdicts() (all int, excused map[Excuse]int) {
	return s.run.checks.falseFailures.verdicts, s.run.checks.falseFailures.excused
}

// Cluster returns the cluster for queries only. The session does not notice other changes to it.
func (s *Session) Cluster() harness.Cluster { return s.run.cluster }

// Wait lets a little time pass, and reports new verdicts of the monitor. It returns the cluster's time.
func (s *Session) Wait() (time.Time, error) {
	err := s.run.cluster.Wait(s.run.ctx, s.run.setup.pollInterval())
	if err == nil {
		err = s.run.poller.poll()
	}
	return s.run.cluster.Now(), err
}

// Step returns how much time [Session.Wait] lets pass.
func (s *Session) Step() time.Duration { return s.run.setup.pollInterval() }

// Script returns the commands so far as a script.
func (s *Session) Script() string { return s.script.String() }

// Nodes returns the number of nodes in the cluster, running or not.
func (s *Session) Nodes() int { return len(s.run.cluster.Nodes()) }

// Folder returns the path of the run's folder.
func (s *Session) Folder() string { return s.run.log.folder.path }

// Close ends the cluster and writes its script to the run's folder.
func (s *Session) Close() error {
	defer s.cancel()
	r := s.run
	o := r.outcome(r.setup.options.Name)
	o.Verdict, o.Reasons = s.verdict, s.reasons
	err := errors.Join(r.log.folder.keep("script.txt", []byte(s.Script())), r.close())
	return errors.Join(err, r.log.folder.finish(r.ctx, &o, r.log.progress))
}
