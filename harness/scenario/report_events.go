package scenario

import (
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/gossip"
)

// eventLine is a line of events.jsonl. Each action has exactly one line with an Action. Event and Detail describe it
// less exactly, for readers that do not know that field.
type eventLine struct {
	At     float64          `json:"at_s"`
	Detail any              `json:"detail"`
	Event  string           `json:"event"`
	Time   time.Time        `json:"time"`
	Action *timeline.Action `json:"action,omitempty"`
}

// eventWriter writes the timeline to events.jsonl.
type eventWriter struct{ runContext }

func (w eventWriter) receive(at time.Time, e timeline.Event) {
	var lines []eventLine
	switch e := e.(type) {
	case timeline.ActionBegan:
		lines = w.actionLines(new(e.Stored()))
	case timeline.ActionEnded:
		lines = w.addressLines(e.Step)
	case timeline.ActionFailed:
		lines = append(w.addressLines(e.Step), eventLine{Event: "mark", Detail: e.Command + " has failed", Action: &e.Undo})
	case timeline.VerdictChanged:
		if w.onlyDissent(e) {
			e.Change = timeline.AgreementEnded
		}
		lines = []eventLine{{Event: string(e.Change), Detail: e.Nodes}}
	case timeline.Milestone:
		lines = []eventLine{{Event: string(e.Kind), Detail: e.Detail}}
	}
	for _, l := range lines {
		l.At, l.Time = at.Sub(w.log.began).Seconds(), time.Now()
		w.log.folder.event(l)
	}
}

// onlyDissent reports whether a change merely says that the nodes no longer agree on a verdict. None of them need have
// withdrawn it, because a heal or a restart adds judges that never gave it. [timeline.SeenAlive] tells a withdrawal.
func (r runContext) onlyDissent(e timeline.VerdictChanged) bool {
	return r.setup.spec.Alone() && e.Change == timeline.DeclaredAlive
}

// addressLines returns a line with the address of an added node. A node that the user wrote has no record that could
// tell its name.
func (w eventWriter) addressLines(s *timeline.Step) []eventLine {
	if s.Verb != timeline.Add || !slices.Contains(w.cluster.Nodes(), s.Processes[0]) {
		return nil
	}
	node := s.Processes[0]
	return []eventLine{{Event: "addresses", Detail: map[string]gossip.Address{node: w.cluster.Address(node)}}}
}

// actionLines returns the lines for an action. The last one has the Action.
func (w eventWriter) actionLines(a *timeline.Action) (lines []eventLine) {
	add := func(event timeline.Verb, detail any) {
		lines = append(lines, eventLine{Event: string(event), Detail: detail})
	}
	switch a.Verb {
	case timeline.Start:
		add(a.Verb, w.clusterDetail())
	case timeline.Kill, timeline.Unplug:
		add(timeline.Kill, a.Processes)
	case timeline.Interrupt, timeline.Pause, timeline.Resume, timeline.Restart, timeline.Add, timeline.Partition:
		if len(a.Groups) > 1 {
			add("groups", a.Groups)
		}
		add(a.Verb, a.Processes)
	case timeline.Heal, timeline.Reunite:
		add(timeline.Heal, nil)
	case timeline.Cut:
		for _, link := range harness.Links(a.From, a.To) {
			add(a.Verb, []string{link.From, link.To})
		}
	case timeline.Loss:
		if len(a.From)+len(a.To) == 0 {
			add(a.Verb, a.Share)
		}
	case timeline.Menu:
		add(a.Verb, a.Text)
	}
	if lines == nil {
		add("mark", a.Command)
	}
	lines[len(lines)-1].Action = a
	return lines
}

func (w eventWriter) clusterDetail() map[string]any {
	addresses := map[string]gossip.Address{}
	for a, node := range w.names.byAddress {
		addresses[node] = a
	}
	spec := w.setup.spec
	detail := map[string]any{
		"nodes": spec.Nodes, "protocol": w.setup.spec.Program.Label(), "timing": spec.Timing, "aligned": spec.Aligned,
		"freshness": spec.Freshness.String(), "seed": spec.Seed, "backend": w.setup.options.Backend.Name(),
		"began": w.log.began, "addresses": addresses, "judge": w.setup.judgeName(),
	}
	if mixed, ok := w.cluster.(interface{ PythonNodes() []string }); ok {
		detail["python"] = mixed.PythonNodes()
	}
	return detail
}
