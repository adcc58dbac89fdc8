package scenario

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
)

// until lets time pass until done returns true, but at most limit. All waits go through
// until, so that the monitor's verdicts are sampled during the whole run. what, and the
// detail that done returns, are texts for people.
func (r *run) until(what string, limit time.Duration, done func() (bool, string, error)) error {
	return r.untilFrom(r.cluster.Now(), what, limit, done)
}

// untilFrom is like until, for a limit that counts from an earlier time.
func (r *run) untilFrom(from time.Time, what string, limit time.Duration, done func() (bool, string, error)) error {
	deadline := from.Add(limit)
	shown := time.Time{}
	if r.options.Explain && r.mark.alive { // a node's return is noticed at once, which needs no line
		shown = r.cluster.Now()
	}
	detail := ""
	if !r.sightings.keepsPace {
		r.askAnew() // each line of a script sees new views
	}
	for {
		if err := r.sample(); err != nil {
			return err
		}
		ok, d, err := done()
		if err != nil {
			return err
		}
		detail = cmp.Or(d, detail)
		if ok {
			return nil
		}
		now := r.cluster.Now()
		if !now.Before(deadline) {
			return unmetf("timed out after %s waiting for %s", seconds(limit), strings.TrimSuffix(what+": "+detail, ": "))
		}
		if now.Sub(shown) >= r.every(time.Second) {
			shown = now
			r.explain(what, detail)
		}
		if err := r.wait(min(r.step(), deadline.Sub(now))); err != nil {
			return fmt.Errorf("while waiting for %s: %w", what, err)
		}
	}
}

// askAnew makes the next sample of a cluster without a monitor ask the nodes, however recent their last answers are.
func (r *run) askAnew() {
	if j, ok := r.court.(*jury); ok {
		j.asked = time.Time{}
	}
}

// step returns the time between two samples.
func (r *run) step() time.Duration {
	return min(max(r.spec.Timing.Heartbeat/5, 20*time.Millisecond), 200*time.Millisecond)
}

// every scales an interval for messages in the same way as the cluster's intervals.
func (r *run) every(d time.Duration) time.Duration {
	return max(time.Duration(float64(d)/r.options.Speed), 200*time.Millisecond)
}

// sample polls the verdicts, and the other events that the script will await.
func (r *run) sample() error {
	asked := r.cluster.Now()
	err := r.sampleVerdicts()
	if err == nil {
		r.lookAround(asked)
	}
	return err
}

// sampleVerdicts asks the monitor which nodes are dead and compares the answer with what the
// harness knows. The run fails if a live node is declared dead without an excuse,
// whatever the monitor's own counters say later.
func (r *run) sampleVerdicts() error {
	if !r.monitorUp {
		r.lastSample, r.unseen = r.cluster.Now(), errMonitorDown
		return nil
	}
	ctx, cancel := context.WithTimeout(r.ctx, 5*time.Second)
	defer cancel()
	live, dead, err := r.court.AliveDead(ctx)
	r.unseen = err
	now := r.cluster.Now()
	if gap := now.Sub(r.lastSample); gap > r.blindness() {
		r.doubts = append(r.doubts, fmt.Sprintf("%s's verdicts could not be seen for %s before %s: %v",
			r.judge(), seconds(gap), seconds(r.elapsed()), cmp.Or(err, errors.New("an action or a query took that long"))))
		r.lastSample = now
	}
	if err != nil {
		return r.ctx.Err()
	}
	r.lastSample = now
	r.record(ctx, live, dead)
	known, held := r.set(live, dead), r.set(dead)
	r.noteChange(known, held)
	before := r.dead
	r.known, r.dead = known, held
	r.judgeSample(before)
	return nil
}

var errMonitorDown = errors.New("it was ended or paused")

// set returns the names of the nodes in the lists. It leaves out strangers, which the
// monitor may know too.
func (r *run) set(lists ...[]gossip.Address) map[string]bool {
	all := map[string]bool{}
	for _, list := range lists {
		for _, a := range list {
			if name, ours := r.byAddress[a]; ours {
				all[name] = true
			}
		}
	}
	return all
}

// blindness returns the longest time for which a wrong verdict may go unseen. The time
// that a sample takes depends on the machine, not on the cluster's intervals. The result
// is therefore at least 5 s.
func (r *run) blindness() time.Duration { return max(5*time.Second, r.spec.Timing.Fail/2) }

// noteChange reports the nodes whose verdict has changed since the previous sample.
func (r *run) noteChange(known, dead map[string]bool) {
	changes := map[string][]string{}
	for n := range dead {
		if !r.dead[n] {
			changes["declared dead"] = append(changes["declared dead"], n)
		}
	}
	for n := range r.dead {
		switch {
		case !known[n]:
			changes["forgotten"] = append(changes["forgotten"], n)
		case !dead[n]:
			changes["declared alive"] = append(changes["declared alive"], n)
		}
	}
	for _, c := range [][2]string{ // the name in events.jsonl, and the text for people
		{"declared dead", "declares %s failed"}, {"declared alive", "declares %s alive"}, {"forgotten", "no longer knows %s"},
	} {
		if names := changes[c[0]]; len(names) > 0 {
			slices.SortFunc(names, harness.CompareNames)
			r.folder.event(r.elapsed(), c[0], names)
			judge := r.judge()
			if r.spec.Alone && c[0] == "declared alive" { // awaitVerdict says when the other nodes have followed
				judge = "a first node"
			}
			r.say("%s %s%s", judge, fmt.Sprintf(c[1], strings.Join(names, " ")), r.sinceMark(names))
		}
	}
}

// sinceMark says how long ago the last act was. It names the act's nodes unless they include these nodes.
func (r *run) sinceMark(names []string) string {
	if !r.mark.exists {
		return ""
	}
	if slices.ContainsFunc(names, func(n string) bool { return !slices.Contains(r.mark.names, n) }) {
		return fmt.Sprintf(" (%s after %s)", seconds(r.sinceAct()), r.mark)
	}
	return fmt.Sprintf(" (%s after the %s)", seconds(r.sinceAct()), r.mark.verb)
}

// judgeSample judges the monitor's current verdicts. before holds the nodes that were
// dead at the previous sample.
func (r *run) judgeSample(before map[string]bool) {
	for _, name := range r.cluster.Nodes() {
		n := r.nodes[name]
		if r.dead[name] && !before[name] {
			r.verdicts++
			n.accused = n.up
		}
		switch {
		case !n.up || n.allowed || n.apart:
		case !r.dead[name]:
			n.excused = false
			if before[name] {
				n.grace = time.Time{}
			}
		case !n.excused:
			n.excused = true // report it once
			r.judgeVerdict(name, r.excuse(n))
		}
	}
	if r.mark.exists && !r.mark.noted && r.found(r.mark.names, r.mark.alive) {
		r.mark.noted, r.mark.took = true, r.cluster.Now().Sub(r.mark.at)
	}
}

// judgeVerdict records a failure verdict about a running node, as wrong or as excused.
func (r *run) judgeVerdict(name string, why Excuse) {
	if why == "" {
		r.wrong("%s is running, but %s declared it failed", name, r.judge())
		return
	}
	r.excused[why]++
	r.say("%s is running and was declared failed. Excuse: %s", name, why)
	if why == WasLate {
		r.doubts = append(r.doubts, name+" is running and was declared failed just as the machine stood still")
	}
}

// found reports whether the monitor knew all these nodes at the last sample and
// considered them alive, or dead if alive is false.
func (r *run) found(names []string, alive bool) bool {
	return !slices.ContainsFunc(names, func(n string) bool { return !r.known[n] || r.dead[n] == alive })
}

// opinions reads the suspect matrix. It returns a function that lists the running observers that suspect a node, and
// those that do not. Both lists are empty if the node is declared dead, or if the matrix cannot be read.
func (r *run) opinions() func(observed string) (by, not []string) {
	ctx, cancel := context.WithTimeout(r.ctx, 2*time.Second)
	defer cancel()
	matrix, errM := r.court.SuspectMatrix(ctx)
	mapping, errI := r.court.Mapping(ctx)
	return func(observed string) (by, not []string) {
		j, known := mapping[r.cluster.Address(observed)]
		if errM != nil || errI != nil || !known || r.dead[observed] {
			return nil, nil
		}
		for _, observer := range r.cluster.Nodes() {
			switch i, ok := mapping[r.cluster.Address(observer)]; {
			case !ok || observer == observed || !r.nodes[observer].up || i >= len(matrix) || j >= len(matrix[i]):
			case matrix[i][j] == 1:
				by = append(by, observer)
			default:
				not = append(not, observer)
			}
		}
		return by, not
	}
}

// seconds formats a duration for people.
func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
