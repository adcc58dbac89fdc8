package story

import (
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/viewer"
)

// Follow reports the faults that result from an act without a [timeline.Action], as earlier releases have stored it.
// It ignores most other events. The caller must report the event itself afterwards.
func (s *ActionReporter) Follow(e viewer.Event) {
	switch e := e.(type) {
	case viewer.Groups:
		s.groups = e.Groups
	case viewer.Act:
		a, ok := s.action(e)
		if !ok {
			return
		}
		// No action has introduced the processes.
		unknown := slices.DeleteFunc(slices.Clone(a.Processes), func(name string) bool {
			return s.state.Processes[name] != ""
		})
		s.apply(timeline.Action{Verb: timeline.Start, Processes: unknown})
		s.apply(a)
	}
}

// action returns the action that an act describes. It returns false if the act changes no fault.
func (s *ActionReporter) action(e viewer.Act) (timeline.Action, bool) {
	words := strings.Fields(e.Text)
	a := timeline.Action{Verb: timeline.Verb(e.What)}
	switch a.Verb {
	case timeline.Kill, timeline.Unplug, timeline.Interrupt, timeline.Leave, timeline.Pause, timeline.Resume,
		timeline.Restart, timeline.Heal:
		a.Processes = words
	case timeline.Partition:
		if a.Groups, s.groups = s.groups, nil; a.Groups == nil {
			a.Groups = [][]string{words}
		}
	case timeline.Cut:
		from, to, _ := strings.Cut(e.Text, " ")
		a.From, a.To = []string{from}, []string{to}
	case timeline.Loss:
		share, err := harness.ParseLoss(e.Text)
		a.Share = share
		return a, err == nil
	default:
		if e.What != "mark" || len(words) != 3 || words[0] != "mend" || words[1] == "from" || words[1] == "to" {
			return a, false
		}
		return s.mend(harness.Link{From: words[1], To: words[2]}), true
	}
	return a, true
}

// mend returns the action for the mark "mend FROM TO". The mark may have names such as "others", whose meaning was not
// stored. All cuts end then, because the web UI must not show a cut that may be over.
func (s *ActionReporter) mend(link harness.Link) timeline.Action {
	a := timeline.Action{Verb: timeline.Mend}
	for cut := range s.state.Links {
		if cut == link || !s.state.Links[link].Cut {
			a.From, a.To = append(a.From, cut.From), append(a.To, cut.To)
		}
	}
	slices.Sort(a.From)
	slices.Sort(a.To)
	a.From, a.To = slices.Compact(a.From), slices.Compact(a.To)
	return a
}
