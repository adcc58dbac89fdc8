package story

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/viewer"
)

// LoggedEvent is a line of a run's events.jsonl: an action or an observation of the harness.
type LoggedEvent struct {
	At     float64          `json:"at_s"` // since the cluster's start, on the cluster's clock
	Time   time.Time        `json:"time"` // wall-clock time at which the line was written
	Event  string           `json:"event"`
	Detail json.RawMessage  `json:"detail"`
	Action *timeline.Action `json:"action"` // nil for observations, and in runs of earlier releases
}

// Read reports the next line of events.jsonl.
func (s *ActionReporter) Read(l LoggedEvent) error {
	if l.Action != nil {
		s.typed = true
		s.do(*l.Action)
		return nil
	}
	if s.typed && slices.Contains([]string{"groups", "cut"}, l.Event) {
		return nil // these lines repeat parts of an action
	}
	e, err := l.Untyped(s.Index)
	if e != nil && err == nil {
		s.Follow(e)
		s.Put(e)
	}
	return err
}

// Untyped converts a line to an event, without looking at its Action. It returns nil for most observations.
func (l LoggedEvent) Untyped(index Index) (viewer.Event, error) {
	switch l.Event {
	case "kill", "interrupt", "restart", "pause", "resume", "partition", "cut":
		var names []string
		err := json.Unmarshal(l.Detail, &names)
		return viewer.Act{What: l.Event, Text: strings.Join(names, " "), Nodes: indices(names, index)}, err
	case "groups":
		var e viewer.Groups
		err := json.Unmarshal(l.Detail, &e.Groups)
		return e, err
	case "machines":
		return l.machines(index)
	case "add":
		var names []string
		err := json.Unmarshal(l.Detail, &names)
		return viewer.Act{What: l.Event, Text: strings.Join(names, " ")}, err
	case "heal":
		return viewer.Act{What: l.Event}, nil
	case "loss":
		var share float64
		err := json.Unmarshal(l.Detail, &share)
		return viewer.Act{What: l.Event, Text: percent(share)}, err
	case "menu", "mark":
		var line string
		err := json.Unmarshal(l.Detail, &line)
		return viewer.Act{What: l.Event, Text: line}, err
	case "wrong":
		var text string
		err := json.Unmarshal(l.Detail, &text)
		return viewer.Log{Who: "harness", Text: text}, err
	case "calm":
		return viewer.Act{What: "mark", Text: "a calm begins"}, nil
	case "kept":
		return viewer.Handover{}, nil
	case "joined":
		return viewer.Act{What: "mark", Text: "all have heard of each other"}, nil
	}
	return nil, nil
}

// machines returns the list of machines for the viewer.
func (l LoggedEvent) machines(index Index) (viewer.Event, error) {
	var all []struct {
		Name  string   `json:"name"`
		Nodes []string `json:"nodes"`
	}
	err := json.Unmarshal(l.Detail, &all)
	e := viewer.Machines{Machines: make([]viewer.Machine, len(all))}
	for i, m := range all {
		e.Machines[i] = viewer.Machine{Name: m.Name, Nodes: append([]int{}, indices(m.Nodes, index)...)}
	}
	return e, err
}
