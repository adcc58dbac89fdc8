package sim

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/machine"
)

// Apply carries out an action of a script, a chaos plan or the web UI. It lets no time pass.
func (w *World) Apply(a timeline.Action) error {
	if err := w.checkNames(slices.Concat(a.Processes, a.From, a.To, slices.Concat(a.Groups...))); err != nil &&
		a.Verb != timeline.Add {
		return err
	}
	switch a.Verb {
	case timeline.Kill, timeline.Interrupt: // an interrupted process sends nothing before it ends
		w.Kill(a.Processes...)
	case timeline.Unplug:
		w.Unplug(a.Processes...)
	case timeline.Restart:
		w.Restart(a.Processes...)
	case timeline.Pause:
		w.Pause(a.Processes...)
	case timeline.Resume:
		w.Resume(a.Processes...)
	case timeline.Add:
		w.Join()
	case timeline.Leave, timeline.Slow, timeline.Clock:
		return w.applyToNodes(a)
	case timeline.Partition, timeline.Reunite:
		w.Partition(a.Written()...)
	case timeline.Heal:
		w.Heal()
		w.Loss(a.Share)
	case timeline.Cut, timeline.Mend, timeline.Loss, timeline.Calls, timeline.Distance:
		w.applyToLinks(a)
	case timeline.Network:
		w.disturb(a)
	case timeline.Redirect:
		if w.Running(a.From[0]) {
			return fmt.Errorf("%q: want a dead node and another node", a.From[0]+" "+a.To[0])
		}
		w.Redirect(a.From[0], a.To[0])
	case timeline.Ghosts:
		for _, ghost := range w.Ghosts(a.Count) {
			w.Tell(harness.Provider, machine.Join{Node: ghost})
		}
	case timeline.Menu:
		if !w.Type(a.Text) {
			return errNoMonitor
		}
	default:
		return fmt.Errorf("%w: it needs real processes", harness.ErrUnsupported)
	}
	return nil
}

func (w *World) checkNames(names []string) error {
	for _, name := range names {
		if w.named[name] == nil {
			return fmt.Errorf("%q is not a process of this cluster", name)
		}
	}
	return nil
}

func (w *World) applyToNodes(a timeline.Action) error {
	c := w.config
	if a.Verb == timeline.Leave && !c.NodesVote() && !catalog.Leaves(c.Protocol) {
		return fmt.Errorf("nodes of %s cannot leave: want library, swim or --agree", c.Protocol.Name)
	}
	for _, name := range a.Processes {
		switch a.Verb {
		case timeline.Leave:
			w.Leave(name)
		case timeline.Slow:
			w.SetWork(name, a.Span)
		case timeline.Clock:
			w.SetClock(name, a.Span)
		}
	}
	return nil
}

// cut is the share that a cut link drops. It differs from a loss of 100 %, because a later loss must not repair a cut.
const cut = math.MaxFloat64

func (w *World) applyToLinks(a timeline.Action) {
	if a.Verb == timeline.Loss && len(a.From)+len(a.To) == 0 {
		w.Loss(a.Share)
	}
	for _, from := range a.From {
		for _, to := range a.To {
			switch {
			case a.Verb == timeline.Calls && a.Text == "pass":
				w.Break(from, to, Unbroken)
			case a.Verb == timeline.Calls:
				w.Break(from, to, Breakage(a.Text))
			case a.Verb == timeline.Distance:
				w.SetDistance(from, to, a.Span)
			case from == to:
			case a.Verb == timeline.Cut:
				w.Drop(from, to, cut)
			case a.Verb == timeline.Mend:
				w.Mend(from, to)
			case w.dropped(w.host(from), w.host(to)) != cut:
				w.Drop(from, to, a.Share)
			}
		}
	}
}

func (w *World) disturb(a timeline.Action) {
	links, how, _ := strings.Cut(a.Text, " ")
	n := &w.peers
	if links == "servers" {
		n = &w.servers
	}
	switch how {
	case "lose":
		n.Loss = a.Share
	case "duplicate":
		n.Duplicate = a.Share
	case "delay":
		n.Reorder, n.Late = a.Share, a.Span
	}
}
