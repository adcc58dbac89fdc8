package scenario

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness/history"
)

// sightings records when the events happen that later lines may await. Verdicts come with each sample. Other events
// cost a query, so the run polls them only while the script has such a line ahead.
type sightings struct {
	// from is the last command that has changed the cluster. Limits count from it.
	from origin
	// last is that command, or a later line at the menu.
	last origin
	// line is the running command.
	line string
	// held has the verdicts of the last poll.
	held map[verdictOn]bool
	// began has the start of the case of each block in results.txt.
	began    []origin
	caseLine string

	verdicts        map[verdictOn]*sighting // the first since from
	joined, settled sighting
	settling        *settling // nil until the nodes have joined
	menu            []printed

	results   []sighting // of the blocks in results.txt
	noResult  time.Time  // start of the last poll that found no further block
	caseBegan time.Time  // of the first menu entry since the last block; zero: no case is running

	ahead  map[string]int // numbers of the await lines that are still to come, by their second words
	limits []string       // the durations that the script has after "within"
	// deadlines are the coming times at which a limit ends, in order. The simulator polls at each, so that it judges
	// limits exactly.
	deadlines []deadline

	slept bool // the previous command was sleep
	// keepsPace is true while a command continues the polls of a sleep. The nodes are then asked at the same times as
	// without that sleep.
	keepsPace bool
}

type deadline struct {
	at     time.Time
	ofMenu bool
}

type verdictOn struct {
	node  string
	alive bool
}

// printed says when the menu's output reached a length.
type printed struct {
	length int
	sighting
}

// onlyWatch has the commands that leave the cluster alone. A repeat leaves that to its own commands.
var onlyWatch = []string{"allow", "await", "calm", "converge", "expect", "faulty", "machines", "repeat", "sleep"}

// timed runs a command, and keeps the sightings in step with the script.
func (r *run) timed(name string, args []string, do func() error) error {
	s := &r.sightings
	s.keepsPace = s.slept && (name == "sleep" || name == "await")
	s.line = strings.Join(append([]string{name}, args...), " ")
	marks := r.marks
	err := do()
	s.slept, s.keepsPace = name == "sleep", false
	switch {
	case r.cluster == nil || r.marks != marks || slices.Contains(onlyWatch, name):
	case name == "menu":
		s.last = origin{r.cluster.Now(), strconv.Quote(s.line)}
		r.addDeadlines(s.last.at, true)
	case name == "cluster":
		r.countFrom(origin{r.cluster.Now(), "the cluster's start"})
	default:
		r.countFrom(origin{r.cluster.Now(), strconv.Quote(s.line)})
	}
	return err
}

// readAhead finds the script's awaits and limits.
func (r *run) readAhead() {
	s := &r.sightings
	s.held = map[verdictOn]bool{}
	s.verdicts, s.ahead = map[verdictOn]*sighting{}, map[string]int{}
	for _, l := range r.lines() {
		times, lines := 1, [][]string{append([]string{l.Command}, l.Args...)}
		if l.Command == "repeat" {
			times, lines, _ = repeated(l.Args) // the line itself reports an error
		}
		for _, words := range lines {
			if len(words) > 2 && words[len(words)-2] == "within" {
				s.limits = append(s.limits, words[len(words)-1])
			}
			if words[0] == "await" && len(words) > 1 && needsTime(words[1], slices.Contains(words, "within")) {
				s.ahead[words[1]] += times
			}
		}
	}
}

// needsTime reports whether an await judges the time of its event.
func needsTime(what string, limited bool) bool {
	return limited || what == "dead" || what == "alive" || what == "results"
}

// awaiting notes that an await line has begun. The caller must call ended after it. A real cluster is meanwhile polled
// by the line alone.
func (r *run) awaiting(what string, l limit) (ended func()) {
	passed := func() {
		if needsTime(what, l.given) && r.sightings.ahead[what] > 0 {
			r.sightings.ahead[what]--
		}
	}
	if r.virtual() {
		return passed
	}
	passed()
	return func() {}
}

// virtual reports whether the cluster runs in virtual time.
func (r *run) virtual() bool {
	_, ok := r.cluster.(history.Telling)
	return ok
}

// countFrom makes limits count from a time, and forgets the verdicts that were sighted until then.
func (r *run) countFrom(o origin) {
	s := &r.sightings
	s.from, s.last, s.joined, s.settled, s.settling, s.deadlines = o, o, sighting{}, sighting{}, nil, nil
	for key, v := range s.verdicts {
		if v.happened() && !v.seen.After(o.at) {
			*v = sighting{already: s.held[key]}
		}
	}
	r.addDeadlines(o.at, false)
	r.addDeadlines(r.mark.at, true)
}

// addDeadlines notes the ends of the limits that count from a time.
func (r *run) addDeadlines(at time.Time, ofMenu bool) {
	s := &r.sightings
	if !r.virtual() || len(s.ahead) == 0 {
		return
	}
	spans := r.spans()
	for _, spans.bound = range []time.Duration{r.bound(), r.returnBound()} {
		for _, text := range append(s.limits, "bound") {
			if d, err := spans.parse(text); err == nil { // the line itself reports an error
				s.deadlines = append(s.deadlines, deadline{at.Add(d), ofMenu})
			}
		}
	}
	slices.SortStableFunc(s.deadlines, func(a, b deadline) int { return a.at.Compare(b.at) })
	s.deadlines = slices.Compact(s.deadlines)
}

// pass lets time pass, and takes a sample at each deadline on the way.
func (r *run) pass(d time.Duration) error {
	for s := &r.sightings; len(s.deadlines) > 0 && s.deadlines[0].at.Sub(r.cluster.Now()) <= d; {
		part, ofMenu := s.deadlines[0].at.Sub(r.cluster.Now()), s.deadlines[0].ofMenu
		if s.deadlines = s.deadlines[1:]; part <= 0 {
			continue
		}
		if err := r.cluster.Wait(r.ctx, part); err != nil {
			return err
		}
		d -= part
		if ofMenu {
			r.lookAtOutput()
			continue
		}
		r.askAnew()
		if err := r.sample(); err != nil {
			return err
		}
	}
	return r.cluster.Wait(r.ctx, d)
}

// lookAround follows each sample of the verdicts, which began at the time asked. It ignores the errors of its queries:
// a poll without an answer proves nothing, and the line that awaits the event reports a lasting error.
func (r *run) lookAround(asked time.Time) {
	s := &r.sightings
	r.lookAtVerdicts(asked)
	if !r.monitorUp {
		return
	}
	r.lookAtOutput()
	if s.ahead["joined"]+s.ahead["settled"] > 0 && !s.joined.happened() {
		_, _, _ = r.lookAtJoining()
	}
	if s.ahead["settled"] > 0 && s.joined.happened() && !s.settled.happened() {
		_, _, _ = r.lookAtSettling()
	}
}

func (r *run) lookAtOutput() {
	s := &r.sightings
	if r.monitorUp && s.ahead["results"] > 0 && !s.caseBegan.IsZero() {
		_, _ = r.lookAtResults()
	}
	if r.monitorUp && s.ahead["menu"] > 0 {
		_, _ = r.lookAtMenu()
	}
}

func (r *run) sightVerdict(node string, alive bool, asked time.Time, holds bool) {
	r.sightings.held[verdictOn{node, alive}] = holds
	r.sight(r.verdictOn(node, alive), asked, holds)
}

func (r *run) verdictOn(node string, alive bool) *sighting {
	key := verdictOn{node, alive}
	if r.sightings.verdicts[key] == nil {
		r.sightings.verdicts[key] = &sighting{}
	}
	return r.sightings.verdicts[key]
}

// verdictsOn returns the sighting of the moment at which all these nodes had had a verdict.
func (r *run) verdictsOn(nodes []string, alive bool) (all sighting) {
	waiting := false
	all.already = true
	for _, node := range nodes {
		v := r.verdictOn(node, alive)
		if v.missed.After(all.missed) {
			all.missed = v.missed
		}
		if v.seen.After(all.seen) {
			all.seen, all.stalled = v.seen, v.stalled
		}
		all.already = all.already && v.already
		waiting = waiting || !v.happened()
	}
	if waiting {
		return sighting{missed: all.missed}
	}
	return all
}

func (r *run) lookAtVerdicts(asked time.Time) {
	if r.monitorUp && r.unseen != nil {
		return
	}
	if j, ok := r.court.(*jury); ok && j.asked.Before(asked) {
		asked = j.asked
	}
	var candidates []string
	for name := range r.nodes {
		known := r.monitorUp && r.known[name] // a monitor that is down has no verdicts
		r.sightVerdict(name, false, asked, known && r.dead[name])
		if alive := r.verdictOn(name, true); !known || r.dead[name] {
			r.sightVerdict(name, true, asked, false)
		} else if !alive.happened() || !r.sightings.held[verdictOn{name, true}] {
			candidates = append(candidates, name)
		}
	}
	signs := r.known // enough for a session, which cannot tell whether it will await them
	if len(candidates) > 0 && r.sightings.ahead["alive"] > 0 {
		var err error
		if signs, err = r.signs(); err != nil {
			return
		}
	}
	for _, name := range candidates {
		r.sightVerdict(name, true, asked, signs[name] && r.mute([]string{name}) == "")
	}
}

// lookAtResults returns the test cases that have ended.
func (r *run) lookAtResults() ([]CaseResult, error) {
	s, asked := &r.sightings, r.cluster.Now()
	cases, err := r.readResults()
	if err != nil {
		return nil, err
	}
	if len(cases) <= len(s.results) && !s.caseBegan.IsZero() {
		r.entry.lasted = asked.Sub(r.entry.at)
	}
	for _, c := range cases[min(len(s.results), len(cases)):] {
		block := sighting{missed: s.noResult}
		r.sight(&block, asked, true)
		// The case cannot have ended sooner than the monitor itself says.
		ended := s.caseBegan.Add(time.Duration(c.Printed * float64(time.Second)))
		if ended.After(block.missed) && !ended.After(block.seen) {
			block.missed = ended
		}
		s.began = append(s.began, origin{cmp.Or(s.caseBegan, r.typed), strconv.Quote(s.caseLine)})
		s.results, s.caseBegan = append(s.results, block), time.Time{}
	}
	s.noResult = asked
	return cases, nil
}

// lookAtMenu returns all that the menu has printed.
func (r *run) lookAtMenu() (string, error) {
	s, asked := &r.sightings, r.cluster.Now()
	text, err := r.cluster.MenuOutput(r.ctx)
	if err != nil {
		return "", err
	}
	// The last element stands for the text that is still to come.
	if len(s.menu) == 0 {
		s.menu = []printed{{}}
	}
	if n := len(s.menu); n == 1 || len(text) > s.menu[n-2].length {
		s.menu[n-1].length = len(text)
		r.sight(&s.menu[n-1].sighting, asked, true)
		s.menu = append(s.menu, printed{})
	}
	r.sight(&s.menu[len(s.menu)-1].sighting, asked, false)
	return text, nil
}

// printedAt returns when the menu's output began to match a pattern.
func (r *run) printedAt(text string, pattern *regexp.Regexp) sighting {
	menu := r.sightings.menu
	if len(menu) == 0 {
		return sighting{}
	}
	return menu[sort.Search(len(menu)-1, func(i int) bool {
		return pattern.MatchString(text[:min(menu[i].length, len(text))])
	})].sighting
}

// lookAtJoining reports whether all running nodes have heard of each other.
func (r *run) lookAtJoining() (bool, string, error) {
	ctx, cancel := context.WithTimeout(r.ctx, 5*time.Second)
	defer cancel()
	asked := r.cluster.Now()
	missing, err := r.cluster.Joined(ctx)
	if err != nil {
		return false, err.Error(), r.ctx.Err()
	}
	r.sight(&r.sightings.joined, asked, len(missing) == 0)
	return len(missing) == 0, describeMissing(missing), nil
}

// lookAtSettling reports whether the joined cluster has been settled for its rest period.
func (r *run) lookAtSettling() (bool, string, error) {
	s, asked := &r.sightings, r.cluster.Now()
	if s.settling == nil {
		s.settling = &settling{run: r, joined: asked, rest: r.restPeriod()}
	}
	settled, detail, err := s.settling.look()
	r.sight(&s.settled, asked, settled)
	return settled, detail, err
}
