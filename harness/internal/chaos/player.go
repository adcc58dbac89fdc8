package chaos

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// Player runs lines in virtual time. It skips all lines after a failure or an error.
type Player struct {
	plan   Plan
	world  *sim.World
	truth  *groundTruth
	writer *scriptWriter
	err    error
}

// Play runs a plan. The error is about a plan that cannot be run.
func Play(plan Plan) (Outcome, error) {
	p, err := Start(plan.Setup, plan.Patience)
	if err != nil {
		return Outcome{}, err
	}
	p.Do(plan.Lines...)
	return p.Outcome()
}

// Start returns a player for a caller that chooses lines as the run goes on.
func Start(s Setup, patience Patience) (*Player, error) {
	parameters, err := s.Parameters()
	if err := cmp.Or(err, checkSize(s.Nodes)); err != nil {
		return nil, fmt.Errorf("plan: %w", err)
	}
	c := sim.Config{Parameters: parameters, Nodes: s.Nodes, Judges: harness.JudgesOf(s.Agree, !s.Monitored())}
	c.Seed, c.Peers, c.Servers, c.Spread = s.Seed, s.Peers, s.Servers, s.Timing.Gossip
	if len(s.Machines) > 0 {
		c.Machine = func(node int) sim.Machine { return s.Machines[min(node, len(s.Machines))-1] }
	}
	w, err := sim.New(c)
	if err != nil {
		return nil, fmt.Errorf("plan: %w", err)
	}
	p := &Player{plan: Plan{Setup: s, Patience: patience}, world: w, truth: newGroundTruth(w, patience)}
	p.writer = newScriptWriter(p.truth, s)
	return p, nil
}

// World returns the world for queries only.
func (p *Player) World() *sim.World { return p.world }

// Deaths returns the number of dead nodes that a test case must find.
func (p *Player) Deaths() int { return p.truth.deaths() }

// Outcome returns the result of the lines so far, or the error about a line that could not be run.
func (p *Player) Outcome() (Outcome, error) {
	return Outcome{Plan: p.plan, Failure: p.truth.failure, Excused: p.truth.excused, Script: p.writer.script()},
		cmp.Or(p.err, p.world.Err())
}

// Do runs lines.
func (p *Player) Do(lines ...string) {
	for _, line := range lines {
		p.plan.Lines = append(p.plan.Lines, line)
		if p.err != nil || p.truth.failure != nil {
			continue
		}
		p.truth.line = len(p.plan.Lines)
		if err := p.do(line); err != nil {
			p.err = fmt.Errorf("plan: line %d, %s: %w", p.truth.line, line, err)
		}
	}
}

func (p *Player) do(line string) error {
	command, args, err := scenario.ReadLine(line)
	if err != nil {
		return err
	}
	switch command {
	case "sleep", "await", "converge":
		began := p.world.Elapsed()
		p.truth.update()
		p.truth.noteReach()
		p.writer.beforeWait()
		err = p.wait(command, args)
		p.writer.waited(line, p.world.Elapsed()-began)
	case "menu":
		p.truth.typed(args)
		p.writer.menu(line, args)
		p.world.Type(strings.Join(args, " "))
	default:
		if command == "restart" {
			p.writer.beforeRestart()
		}
		err = p.act(command, args)
		p.writer.act(line, command, args)
	}
	return err
}

// act carries out a line that takes no time.
func (p *Player) act(command string, args []string) error {
	t := p.truth
	names := syntax.NameParser{State: &t.state, InPlan: true}
	a, err := names.Action(command, args, syntax.DurationParser{Speed: 1, Timing: p.plan.Timing})
	if err != nil {
		return err
	}
	if a.Verb == timeline.Add {
		live := t.count(func(n string) bool { return !t.state.Processes[n].Ended() })
		if err := checkSize(live + 1); err != nil {
			return err
		}
	}
	t.checkLoop(a)
	t.noteOperation(a)
	t.acts(a.Verb)
	if err := p.world.Apply(a); err != nil {
		return err
	}
	t.apply(a)
	return nil
}

var errNoWait = errors.New("want await joined|results within D, or converge monitor|nodes D [HOLD]")

// wait runs a line that takes time. Limits count from the last act.
func (p *Player) wait(command string, args []string) error {
	t := p.truth
	if command == "await" {
		if len(args) != 3 || args[1] != "within" {
			return errNoWait
		}
		args = []string{args[0], args[2]}
	}
	if command != "sleep" {
		command, args = command+" "+args[0], args[1:]
	}
	var spans [2]time.Duration
	for i, arg := range args[:min(len(args), len(spans))] {
		var err error
		if spans[i], err = time.ParseDuration(arg); err != nil || spans[i] < 0 {
			return fmt.Errorf("%q is not a duration such as 20s", arg)
		}
	}
	within, hold := spans[0], spans[1]
	switch command {
	case "sleep":
		p.pass(within, func() bool { return false })
	case "await joined":
		if !p.world.AwaitJoined(within) {
			t.fail(Joins, "not joined within %v", within)
		}
		t.acts(timeline.Start) // the start ends here
	case "await results":
		if !t.ended && !p.pass(within-t.steady(), func() bool { return t.ended }) {
			t.fail(Ends, "no case has ended %v after the last act", within)
		}
	case "converge " + harness.Monitor:
		invariant := Settles
		if t.calm {
			invariant = Detects
		}
		p.converge(invariant, within, hold, t.monitorErrors, &t.concluded)
	case "converge nodes":
		if !p.plan.Agree && !t.parameters.Protocol.Decides() {
			return errors.New("the nodes give no verdicts")
		}
		invariant := Agree
		if !t.whole() {
			invariant = Complete
		} else if t.mayLackMajority() {
			within += t.majorityWait() + t.parameters.AgreementBound(len(t.nodes))
		}
		p.converge(invariant, within, hold, t.nodeErrors, &t.decided)
	default:
		return errNoWait
	}
	return nil
}

// pass lets time pass until done returns true or an invariant fails, but at most d. It reports whether done
// returned true.
func (p *Player) pass(d time.Duration, done func() bool) bool {
	stopped := p.world.RunUntil(func() bool { return p.truth.failure != nil || done() }, max(d, 0))
	return stopped && p.truth.failure == nil
}

// converge fails unless wrong returns "" from some time within the limit on, for the time to hold. The truth sets
// stale when wrong may have a new result.
func (p *Player) converge(invariant string, within, hold time.Duration, wrong func() string, stale *bool) {
	text := wrong()
	right := func() bool {
		if *stale {
			text, *stale = wrong(), false
		}
		return text == ""
	}
	for p.truth.failure == nil {
		if left := within - p.truth.steady(); !right() && (left <= 0 || !p.pass(left, right)) {
			p.truth.fail(invariant, "%v after the last act: %s", p.truth.steady(), text)
		} else if hold == 0 || !p.pass(hold, func() bool { return !right() }) {
			return
		}
	}
}
