package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/monitor/testcase"
)

var awaitWords = []string{"joined", "settled", "results", "dead", "alive", "menu"}

// joinLimit returns the default time limit for joining. It is generous, because scenarios
// need a joined cluster but do not test how fast it joins. SWIM counts heartbeat intervals, not T_fail.
func (r *run) joinLimit() time.Duration {
	return 10*max(r.spec.Timing.Fail, 10*r.spec.Timing.Heartbeat) + 60*time.Second
}

func (r *run) await(args []string) error {
	what, rest := args[0], args[1:]
	if what == "results" && r.mark.alive && r.entry.kind == testcase.Revival {
		r.mark.bound = r.returnBound()
	}
	var l limit
	if i := slices.Index(rest, "within"); i >= 0 {
		if len(rest) != i+2 {
			return errors.New(`"within" must be followed by one duration at the end of the line, such as: within 30s`)
		}
		d, err := r.spans().parse(rest[i+1])
		if err != nil {
			return err
		}
		l, rest = limit{d: d, given: true}, rest[:i]
	}
	if len(rest) > 0 && (what == "joined" || what == "settled" || what == "results") {
		return fmt.Errorf("%q: await %s takes no argument but within", rest[0], what)
	}
	defer r.awaiting(what, l)()
	switch what {
	case "joined":
		return r.thenBeginRates(r.awaitJoined(l))
	case "settled":
		return r.thenBeginRates(r.awaitSettled(l))
	case "results":
		return r.awaitResults(l)
	case "dead", "alive":
		return r.awaitVerdict(l.or(r.bound()), what == "alive", rest)
	case "menu":
		return r.awaitMenu(l, rest)
	}
	return fmt.Errorf("unknown word %q after await, want one of %s", what, strings.Join(awaitWords, ", "))
}

func (r *run) sinceAct() time.Duration {
	if !r.mark.exists {
		return 0
	}
	return r.cluster.Now().Sub(r.mark.at)
}

func (r *run) awaitJoined(l limit) error {
	sighted := func() sighting { return r.sightings.joined }
	e := event{what: "all nodes to have heard of each other", holds: r.lookAtJoining, sighted: sighted}
	err := r.awaitCondition(e, l, r.joinLimit())
	if err == nil {
		running, _ := r.processes([]string{"others"})
		checked := fmt.Sprintf("all %d nodes have heard of each other", len(running))
		if partial, ok := r.cluster.(interface{ JoinChecked() string }); ok { // Python nodes cannot be asked
			checked = partial.JoinChecked()
		}
		r.say("%s", checked)
		r.folder.event(r.elapsed(), "joined", nil)
	}
	return err
}

func describeMissing(missing map[string][]string) string {
	var parts []string
	for name, others := range missing {
		text := plural(len(others), "node")
		if len(others) <= 3 {
			text = strings.Join(others, " ")
		}
		parts = append(parts, name+" has not heard of "+text)
	}
	slices.SortFunc(parts, harness.CompareNames)
	return strings.Join(few(parts), ", ")
}

// few shortens a list to its first three parts and the number of the others.
func few(parts []string) []string {
	if len(parts) > 3 {
		return append(parts[:3:3], fmt.Sprintf("and %d more", len(parts)-3))
	}
	return parts
}

func (r *run) awaitVerdict(limit time.Duration, alive bool, args []string) error {
	names, err := r.nodesOnly(args)
	if err != nil {
		return err
	}
	if len(names) == 0 {
		return fmt.Errorf("await %[1]s names no node; write for example: await %[1]s node3", stateWord(alive))
	}
	r.expectations++
	what := listed(names) + " to be declared " + state(alive)
	began := r.cluster.Now()
	holds := func() (bool, string, error) {
		differs, _ := r.differs(names, alive) // differs includes the text of the error
		if alive && differs == "" {
			differs = r.mute(names)
		}
		return differs == "", differs, r.ctx.Err()
	}
	sighted := func() sighting { return r.verdictsOn(names, alive) }
	down := slices.ContainsFunc(names, func(n string) bool { return !r.nodes[n].up })
	_, err = r.awaitFor(Awaited{Nodes: names, Alive: alive, Within: limit}, event{what, holds, sighted, false, down})
	if err == nil && alive && r.spec.Alone && r.cluster.Now().Sub(began) >= r.step() { // else it happened earlier
		r.say("%s declares %s alive%s", r.judge(), listed(names), r.sinceMark(names))
	}
	return err
}

func (r *run) awaitMenu(l limit, args []string) error {
	if len(args) == 0 {
		return errors.New("await menu needs the text to wait for, such as: await menu '1 failed'")
	}
	pattern, err := regexp.Compile(strings.Join(args, " "))
	if err != nil {
		return fmt.Errorf("await menu: %w", err)
	}
	r.expectations++
	text := ""
	holds := func() (bool, string, error) {
		if text, err = r.lookAtMenu(); err != nil {
			return false, err.Error(), r.ctx.Err()
		}
		return pattern.MatchString(text), lastLine(text), nil
	}
	sighted := func() sighting { return r.printedAt(text, pattern) }
	return r.awaitCondition(event{"the menu to print " + pattern.String(), holds, sighted, true, true}, l, r.bound())
}

func orNone(names []string) string { return cmp.Or(strings.Join(names, " "), "none") }

func lastLine(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.TrimSpace(lines[len(lines)-1])
}
