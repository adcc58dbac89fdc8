package soak

import (
	"fmt"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
)

// step is a line of a script. If the line waits for something, within is the time limit,
// measured from the beginning of the previous line.
type step struct {
	line   string
	within time.Duration
}

// clusterDurations determines the durations that depend on the cluster.
type clusterDurations struct {
	catalog.Parameters
	nodes int
	speed float64
}

// liarsNames is how many names the liar invents. They delay updates in the same way as dead nodes.
const liarsNames = 3

// bound returns the time within which the monitor must notice the death or the return of
// the given number of nodes.
func (p clusterDurations) bound(down int) time.Duration {
	return p.DetectionBound(p.nodes+liarsNames, down+liarsNames)
}

// span formats a duration for scripts, which state durations at SPEED=1.
func (p clusterDurations) span(d time.Duration) string {
	return time.Duration(float64(d) * p.speed).Round(time.Millisecond).String()
}

// verbs returns the script commands that take process i of Who away and bring it back.
func (e Episode) verbs(i int) (takes, brings string) {
	switch {
	case e.Kind == Pause || e.Kind == Nap || e.Kind == Storm && e.Still[i]:
		return "pause", "resume"
	case e.Kind == Interrupt:
		return "interrupt", "restart"
	}
	return "kill", "restart"
}

// script returns the script lines of an episode.
func (e Episode) script(p clusterDurations) []step {
	var all []step
	do := func(verb, who string) { all = append(all, step{line: verb + " " + who}) }
	sleep := func(d time.Duration) { do("sleep", p.span(d)) }
	await := func(state, who string, within time.Duration) {
		all = append(all, step{fmt.Sprintf("await %s %s within %s", state, who, p.span(within)), within})
	}
	who, everybody := strings.Join(e.Who, " "), fmt.Sprintf("node1..node%d", p.nodes)
	bound := p.bound(len(e.Who))
	// back brings the processes back one by one. Bounds count from the return of the last one.
	back := func() {
		for i, name := range e.Who {
			_, verb := e.verbs(i)
			do(verb, name)
		}
	}
	takes, _ := e.verbs(0)
	switch e.Kind {
	case Death, Interrupt, Pause:
		do(takes, who)
		await("dead", who, bound)
		sleep(e.For)
		back()
		await("alive", who, bound)
	case Storm:
		for i, name := range e.Who {
			takes, _ := e.verbs(i)
			do(takes, name)
			sleep(e.For / time.Duration(len(e.Who)))
		}
		back()
		sleep(p.Timing.Fail) // a late verdict is possible and must be taken back
		do("await alive", everybody+" within "+p.span(2*bound))
	case Nap, Blink, Away: // no node may be declared failed
		do(takes, who)
		if e.Kind != Blink {
			sleep(e.For)
		}
		back()
		if e.Kind == Nap && e.Who[0] != harness.Monitor {
			bound = p.Timing.Fail // only a monitor that was deaf waits for the whole bound before it judges
		}
		sleep(bound)
		do("expect alive", everybody)
	}
	sleep(e.Rest)
	return all
}

// episodeRunner hands the lines of episodes to a session and records how soon the monitor reacts.
type episodeRunner struct {
	session *scenario.Session
	pace    clusterDurations
	found   map[Kind]*timing
}

// timing records how quickly the monitor reacted to the episodes of one kind.
type timing struct {
	episodes, missed int
	longest          time.Duration
	nearest          float64 // largest share of its bound that a reaction took
}

// runEpisode runs one episode. If the monitor does not react in time, the session's verdict says so.
func (p *episodeRunner) runEpisode(e Episode) error {
	t := p.found[e.Kind]
	if t == nil {
		t = &timing{}
		p.found[e.Kind] = t
	}
	t.episodes++
	now := p.session.Cluster().Now
	acted := now() // when the previous line began
	for _, s := range e.script(p.pace) {
		began := now()
		met, err := p.session.Try(s.line)
		if err != nil {
			return err
		}
		if !met {
			t.missed++
		}
		if s.within > 0 {
			took := now().Sub(acted)
			t.longest, t.nearest = max(t.longest, took), max(t.nearest, took.Seconds()/s.within.Seconds())
		}
		acted = began
	}
	return nil
}
