package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
	"gossiprpc/monitor/testcase"
)

func (r *run) kill(args []string) error {
	if r.options.Power {
		return r.unplug(args)
	}
	lost, err := r.lost(args)
	if err != nil {
		return err
	}
	return r.change("kill", args, false, func(names []string) error { return r.end(names, lost) })
}

func (r *run) interrupt(args []string) error {
	return r.change("interrupt", args, false, func(names []string) error { return r.cluster.Interrupt(r.ctx, names...) })
}

func (r *run) pause(args []string) error {
	return r.change("pause", args, false, func(names []string) error { return r.cluster.Pause(r.ctx, names...) })
}

func (r *run) restart(args []string) error {
	return r.change("restart", args, true, func(names []string) error {
		return r.watchStart("restart", names, func(ctx context.Context) error { return r.cluster.Restart(ctx, names...) })
	})
}

func (r *run) resume(args []string) error {
	return r.change("resume", args, true, func(names []string) error { return r.cluster.Resume(r.ctx, names...) })
}

// add starts one more node. Its start counts as an act, like a restart.
func (r *run) add([]string) error {
	growing, ok := r.cluster.(harness.Growing)
	if !ok {
		return fmt.Errorf("add: %w: its clusters cannot grow", harness.ErrUnsupported)
	}
	if err := r.sample(); err != nil {
		return err
	}
	at, name := r.cluster.Now(), fmt.Sprintf("node%d", r.spec.Nodes+1)
	r.say("add %s", name)
	r.folder.event(r.elapsed(), "add", []string{name})
	r.nodes[name] = &nodeTruth{} // the cluster lists the node while it starts
	err := r.watchStart("add", []string{name}, growing.Add)
	delete(r.nodes, name)
	if all := r.cluster.Nodes(); len(all) > r.spec.Nodes { // a node that did not start can be restarted
		r.spec.Nodes++
		r.nodes[name] = &nodeTruth{up: err == nil}
		r.byAddress[r.cluster.Address(name)] = name
		r.recordRunning([]string{name}, err == nil)
		err = errors.Join(err, r.place())
	}
	if err != nil {
		return fmt.Errorf("add %s: %w", name, err)
	}
	at = r.afterSlowStart(at, []string{name})
	r.remember(at, "add", []string{name}, true)
	return nil
}

// rekey changes the cluster's key. The verdicts are watched meanwhile, as in every wait.
func (r *run) rekey([]string) error {
	locked, ok := r.cluster.(harness.Locked)
	switch {
	case r.spec.Key == "":
		return errors.New("rekey: the cluster has no key, want key=new in its cluster line")
	case !ok:
		return fmt.Errorf("rekey: %w: its clusters keep their key", harness.ErrUnsupported)
	}
	r.say("change the cluster's key")
	err := locked.ChangeKey(r.ctx, func(what string, done func() (bool, string, error)) error {
		return r.until(what, r.joinLimit(), done)
	})
	if err == nil {
		r.say("all processes have the new key, and refuse the old one")
	}
	return err
}

// change applies an action to processes and records their new state. It takes the time before
// the action begins. Durations measured from it are therefore rather too long than too short.
func (r *run) change(what string, args []string, up bool, do func([]string) error) error {
	if r.cluster == nil {
		return errNoCluster
	}
	names, err := r.processes(args)
	if err != nil {
		return err
	}
	if err := r.sample(); err != nil {
		return err
	}
	at := r.cluster.Now()
	toMonitor := slices.Contains(names, harness.Monitor)
	endsOrStarts := toMonitor && what != "partition" // a monitor that is cut off can still be asked
	if !up {
		r.setUp(names, false)
		r.monitorUp = r.monitorUp && !endsOrStarts
	}
	if healing, ok := r.cluster.(harness.SelfHealing); ok && what == "restart" {
		if at, err = r.awaitReturn(healing, names); err != nil {
			return err
		}
	}
	r.say("%s %s", what, describe(args, names))
	event := what
	if what == "unplug" { // the records and the page know only one kind of death
		event = "kill"
	}
	r.folder.event(r.elapsed(), event, names)
	changed := without(names, func(name string) bool { // a node with a second fault stays down
		n := r.nodes[name]
		return up && n != nil && (slices.Contains(r.cutOff, name) || what == "resume" && n.ended)
	})
	r.recordRunning(changed, up) // before a restart, which may last until the verdict is taken back
	if err := do(names); err != nil {
		return fmt.Errorf("%s %s: %w", what, strings.Join(names, " "), err)
	}
	for _, name := range names {
		if n := r.nodes[name]; n != nil && (event == "kill" || what == "interrupt" || what == "restart") {
			n.ended = !up
		}
		if n := r.nodes[name]; n != nil && what != "partition" {
			n.paused = what == "pause"
		}
	}
	if up {
		r.setUp(changed, true)
		r.monitorUp = r.monitorUp || endsOrStarts
	}
	if toMonitor {
		r.lastSample = r.cluster.Now() // no sample was possible in the meantime
	}
	if what == "restart" {
		at = r.afterSlowStart(at, names)
	}
	r.remember(at, what, names, up)
	return nil
}

// returnLimit is how long an orchestrator may take to restart a process.
const returnLimit = 5 * time.Minute

// awaitReturn waits until an orchestrator has restarted processes. It returns the last
// time at which not all of them were running.
func (r *run) awaitReturn(cluster harness.SelfHealing, names []string) (at time.Time, err error) {
	if err := cluster.Kill(r.ctx, names...); err != nil {
		return at, err
	}
	at = cluster.Now()
	err = r.until("the orchestrator to start "+strings.Join(names, " ")+" again", returnLimit,
		func() (bool, string, error) {
			asked := cluster.Now()
			returned, err := cluster.Returned(r.ctx, names...)
			if !returned {
				at = asked
			}
			return returned, "not all run", err
		})
	return at, err
}

func (r *run) setUp(names []string, up bool) {
	for _, name := range names {
		switch n := r.nodes[name]; {
		case n == nil || n.up == up:
		case up:
			r.returned(name, n)
		default:
			n.up, n.since = false, r.cluster.Now()
		}
	}
}

// down returns the number of nodes that are ended, paused or cut off.
func (r *run) down() int {
	return len(without(r.cluster.Nodes(), func(name string) bool { return r.nodes[name].up }))
}

func (r *run) remember(at time.Time, verb string, names []string, alive bool) {
	nodes := slices.DeleteFunc(slices.Clone(names), func(n string) bool { return r.nodes[n] == nil })
	if len(nodes) == 0 {
		return
	}
	down := r.down()
	bound := r.detectionBound(max(down, 1))
	if ran := r.spec.Nodes - down + len(nodes); !alive && 2*len(nodes) > ran {
		// The monitor now hears fewer than half of the nodes. It waits for the bound, which begins when
		// no observer has news of the dead nodes any more, and judges at the next heartbeat.
		news := r.spec.Timing.Fail
		if r.spec.Protocol.Hearsay(false) { // others still pass on the dead nodes' last heartbeats
			news = bound
		}
		bound += news + r.spec.Timing.Heartbeat
	}
	r.mark = act{
		at: at, verb: verb, names: nodes, alive: alive, exists: true, atRest: r.settled, bound: bound,
		line: r.sightings.line,
	}
	r.marks++
	r.countFrom(r.mark.origin())
	if alive {
		r.settled = false // returning nodes shake hands again
	}
}

// maxRepeat is the maximum number of repetitions. There is a limit because scripts may
// come over the network.
const maxRepeat = 1000

// repeated parses the arguments of repeat: the number of repetitions, and the lines to repeat.
func repeated(args []string) (times int, lines [][]string, err error) {
	times, err = strconv.Atoi(args[0])
	if err != nil && !strings.HasPrefix(args[0], "$") || err == nil && (times < 1 || times > maxRepeat) {
		return 0, nil, fmt.Errorf("repeat %s: want a whole number from 1 to %d", args[0], maxRepeat)
	}
	line := []string(nil)
	for _, arg := range append(slices.Clone(args[1:]), ";") {
		if arg != ";" {
			line = append(line, arg)
			continue
		}
		if len(line) == 0 {
			return 0, nil, errors.New(`repeat: no word between ";"`)
		}
		if _, ok := words()[line[0]]; !ok || line[0] == "repeat" {
			return 0, nil, fmt.Errorf("repeat: %q cannot be repeated, want one of %s but repeat itself", line[0], ownWords())
		}
		if err := checkWord(line[0], line[1:]); err != nil {
			return 0, nil, err
		}
		lines, line = append(lines, line), nil
	}
	return times, lines, nil
}

func (r *run) repeat(args []string) error {
	times, lines, err := repeated(args)
	if err != nil {
		return err
	}
	r.say("%d times: %s", times, strings.Join(args[1:], " "))
	r.again = map[string]bool{}
	defer func() { r.again = nil }()
	for range times {
		for _, line := range lines {
			if err := r.word(line[0], false, line[1:]); err != nil {
				return err
			}
		}
	}
	return nil
}

// menu enters a line at the monitor's menu. The menu wants the addresses of nodes.
// Scripts cannot know them, so menu puts them in place of the nodes' names.
func (r *run) menu(args []string) error {
	line := strings.Join(args, " ")
	r.folder.event(r.elapsed(), "menu", line)
	r.remark("menu: %s", line)
	r.typed = r.cluster.Now()
	words := slices.Clone(args)
	for i, w := range words {
		if r.nodes[w] != nil {
			words[i] = string(r.cluster.Address(w))
		}
	}
	if err := r.cluster.Menu(r.ctx, strings.Join(words, " ")); err != nil {
		return fmt.Errorf("menu %s: %w", line, err)
	}
	if kind, ok := testcase.Lookup(line); ok {
		if r.sightings.caseBegan.IsZero() {
			r.sightings.caseBegan, r.sightings.caseLine = r.typed, r.sightings.line
		}
		return r.enter(kind)
	}
	return nil
}

func (r *run) sleep(args []string) error {
	d, err := r.spans().parse(args[0])
	if err != nil {
		return err
	}
	end := r.cluster.Now().Add(d)
	// The limit is one step longer than d, so that it never ends the wait.
	return r.until(seconds(d)+" to pass", d+r.step(), func() (bool, string, error) {
		return !r.cluster.Now().Before(end), "", nil
	})
}

func (r *run) allow(args []string) error {
	names, err := r.nodesOnly(args[1:])
	if err != nil {
		return err
	}
	for _, n := range names {
		r.nodes[n].allowed = true
	}
	return nil
}

// faulty tells the history which nodes are half broken from now on. They may be declared dead.
func (r *run) faulty(args []string) error {
	names, err := r.nodesOnly(args)
	if err != nil {
		return err
	}
	var addresses []gossip.Address
	for _, name := range names {
		r.nodes[name].allowed, addresses = true, append(addresses, r.cluster.Address(name))
	}
	r.watcher.MarkFaulty(addresses...)
	return nil
}

// close ends the cluster. It is also called when the run's context has ended.
func (r *run) close() error {
	if r.cluster == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.ctx), 10*time.Second)
	defer cancel()
	text, records, err := r.cluster.Results(ctx)
	err = errors.Join(err, r.folder.keep("results.txt", text), r.folder.keep("results.jsonl", records),
		r.cluster.Close())
	if err != nil && r.options.Hold != nil { // the user may have removed containers, which must not change the verdict
		r.say("while removing the cluster: %v", err)
		return nil
	}
	return err
}
