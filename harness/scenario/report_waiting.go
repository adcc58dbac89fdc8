package scenario

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
)

// Up to these sizes, a run reports each change of the suspicions about a node that is down.
const (
	mostToFollow     = 16 // nodes
	mostDownToFollow = 3
)

// statusReporter tells the user about new verdicts, and about the suspicions that the run is waiting for.
type statusReporter struct {
	runContext
	source verdictSource
	// views is nil if the cluster has a monitor.
	views *nodeViews

	// updated is when the status of the running wait was last shown.
	updated time.Time
	// printed has the last line that was printed about each node.
	printed map[string]string
	// lastWait is the wait that was shown last.
	lastWait string
}

// receive reports a new verdict.
func (s *statusReporter) receive(_ time.Time, e timeline.Event) {
	switch e := e.(type) {
	case timeline.VerdictChanged:
		format := map[timeline.VerdictKind]string{
			timeline.DeclaredDead:  "%s declares %s failed%s",
			timeline.DeclaredAlive: "%s declares %s alive%s",
			timeline.DeclaredLeft:  "%s knows that %s has left%s",
			timeline.Forgotten:     "%s no longer knows %s%s",
		}[e.Change]
		if !s.onlyDissent(e) {
			s.log.say(format, s.setup.judge(), strings.Join(e.Nodes, " "), s.sinceAction(e.Nodes))
		}
	case timeline.Milestone:
		if nodes, ok := e.Detail.([]string); ok && e.Kind == timeline.SeenAlive {
			s.sayOf("a first node declares %s alive%s", nodes) // "await alive" says when the others have followed
		}
	case timeline.Polled:
		if s.views != nil {
			s.reportDissent(e.Before)
		}
	}
}

// reportDissent reports that the nodes no longer agree that some peers are gone, which are still down. The usual cause
// is a judge that has just returned, and has declared nothing yet.
func (s *statusReporter) reportDissent(before timeline.Verdicts) {
	now := s.timeline.Verdicts()
	var lacking []string
	for peer := range before.Dead {
		if now.Known[peer] && !now.Dead[peer] && !s.timeline.Up(peer) && !before.Left[peer] {
			lacking = append(lacking, peer)
		}
	}
	s.sayOf("a node lacks the verdict on %s%s", lacking)
}

func (s *statusReporter) sayOf(format string, nodes []string) {
	if len(nodes) > 0 {
		slices.SortFunc(nodes, harness.CompareNames)
		s.log.say(format, strings.Join(nodes, " "), s.sinceAction(nodes))
	}
}

// sinceAction returns a text such as " (3.0 s after the kill)" for a message about some nodes. If the last action on
// nodes was about other nodes, the text names those.
func (s *statusReporter) sinceAction(nodes []string) string {
	step := s.timeline.LastOnNodes()
	if step == nil {
		return ""
	}
	action := step.String()
	if step.Concerns(nodes) {
		action = "the " + step.CommandName()
	}
	return fmt.Sprintf(" (%s after %s)", seconds(s.cluster.Now().Sub(step.CountsFrom)), action)
}

// beginWait must be called at the start of each wait.
func (s *statusReporter) beginWait() {
	s.updated = time.Time{}
	if step := s.timeline.LastOnNodes(); s.setup.options.Explain && step != nil && step.Returns {
		s.updated = s.cluster.Now() // most returns are noticed at once, and need no status
	}
}

// waiting updates the status of the running wait about once a second, or more often at a higher speed.
func (s *statusReporter) waiting(what, detail string) {
	interval := max(time.Duration(float64(time.Second)/s.setup.options.Speed), 200*time.Millisecond)
	if now := s.cluster.Now(); what != briefWait && now.Sub(s.updated) >= interval {
		s.updated = now
		s.explain(what, detail)
	}
}

// explain tells what the run waits for, and who suspects the nodes that are down and have no verdict. With
// [Options.Explain] it leaves out detail, and a small cluster gets a line for each change of the suspicions.
func (s *statusReporter) explain(what, detail string) {
	if s.setup.options.Explain {
		detail = ""
	}
	_, eventsOnly := s.setup.options.Progress.(Events)
	if what == returnWait && !eventsOnly && s.explainReturn() {
		return
	}
	down := s.timeline.Nodes(func(n string) bool {
		return !s.timeline.Up(n) && !s.timeline.HasLeft(n) && !s.timeline.Verdicts().Dead[n]
	})
	if !eventsOnly && !s.timeline.MonitorDown() && len(down) > 0 {
		opinions := s.opinions()
		switch by, not := opinions(down[0]); {
		case len(by)+len(not) == 0: // the opinions cannot be read
		case s.follows() && len(down) <= mostDownToFollow:
			for _, node := range down {
				by, not = opinions(node)
				s.sayChange(node, explanation(node, by, not))
			}
			return
		default:
			detail = fmt.Sprintf("%s; %d of %d suspect %s", detail, len(by), len(by)+len(not), down[0])
		}
	}
	if what == s.lastWait && strings.HasSuffix(what, sleepWait) && isVirtual(s.cluster) {
		return // virtual time passes too quickly to need a reminder
	}
	s.lastWait = what
	s.log.waiting(what, strings.TrimPrefix(detail, "; "))
}

// opinions reads the suspect matrix. It returns a function that lists the running observers that suspect a node, and
// those that do not. Both lists are empty if the node is declared dead, or if the matrix cannot be read.
func (s *statusReporter) opinions() func(observed string) (by, not []string) {
	ctx, cancel := context.WithTimeout(s.ctx, 2*time.Second)
	defer cancel()
	matrix, errM := s.source.SuspectMatrix(ctx)
	mapping, errI := s.source.Mapping(ctx)
	return func(observed string) (by, not []string) {
		j, known := mapping[s.cluster.Address(observed)]
		if errM != nil || errI != nil || !known || s.timeline.Verdicts().Dead[observed] {
			return nil, nil
		}
		for _, observer := range s.cluster.Nodes() {
			switch i, ok := mapping[s.cluster.Address(observer)]; {
			case !ok || observer == observed || !s.timeline.Up(observer) || i >= len(matrix) || j >= len(matrix[i]):
			case matrix[i][j] == 1:
				by = append(by, observer)
			default:
				not = append(not, observer)
			}
		}
		return by, not
	}
}

// follows reports whether the run prints a line for each change of what the nodes believe.
func (s *statusReporter) follows() bool {
	return s.setup.options.Explain && !s.log.inRepeat() && s.timeline.Size() <= mostToFollow
}

// sayChange says who suspects a node, unless that has not changed. The first time, it also gives the reason.
func (s *statusReporter) sayChange(node, text string) {
	if text == s.printed[node] {
		return
	}
	if len(s.printed) == 0 && !s.setup.foreign() {
		s.log.say("the rule: nodes suspect a peer %s", reason(s.setup.spec.ClusterSpec))
	}
	s.printed[node] = text
	s.log.say("%s", text)
}

// reason describes the rule by which the nodes of a cluster suspect a peer.
func reason(p harness.ClusterSpec) string {
	switch {
	case p.Protocol.Decides() && !strings.Contains(p.Protocol.Suspects, "{"):
		return p.Protocol.Suspects
	case p.Protocol.Decides():
		return "by the rule of " + catalog.Family(p.Protocol)
	case p.Alone():
		return "that has not answered for " + seconds(p.Timing.Fail/2)
	case p.Detector.Rule == detector.Phi:
		return "that is silent for longer than usual"
	case catalog.StyleOf(p.Protocol) == catalog.SequenceCheck:
		return "that misses its turn or is silent for " + seconds(p.Timing.Fail)
	}
	return "after " + seconds(p.Timing.Fail) + " without a sign of life"
}

func explanation(node string, by, not []string) string {
	switch {
	case len(by) == 0:
		return fmt.Sprintf("nobody suspects %s yet", node)
	case len(not) == 0:
		return "all others suspect " + node
	}
	return fmt.Sprintf("%s is suspected by %s, not yet by %s", node, listed(by), listed(not))
}
