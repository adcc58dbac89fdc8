package trial

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/gossip"
)

// Fault is a way in which a node runs, but is half broken. A trial with a fault has no death.
type Fault struct {
	Needs  string          // a command for [harness.Can]
	spells []time.Duration // for which the fault lasts; a [Recovery] follows each
	// out and in are the shares that the node loses of what it sends and receives. If both are 0, it is paused instead.
	out, in float64
	// pair limits the loss to the links with the next node, which then counts as faulty too.
	pair bool
}

// Recovery is the time after a fault in which verdicts still count.
const Recovery = 20 * time.Second

// The faults. Lossy, Deaf and DeadLink follow Suresh and others (Rapid, USENIX ATC 2018).
var (
	// Pause stops a process for 5 s.
	Pause = Pauses(Stop, 1)
	// Blip pulls a node's cable for 2 s.
	Blip = &Fault{Needs: "cut", spells: []time.Duration{2 * time.Second}, out: 1, in: 1}
	// Lossy loses 80 % of what a node sends, for a minute.
	Lossy = &Fault{Needs: "loss", spells: []time.Duration{time.Minute}, out: 0.8}
	// Deaf lets a node receive nothing for half of the time, twice.
	Deaf = &Fault{Needs: "cut", spells: []time.Duration{Recovery, Recovery}, in: 1}
	// DeadLink cuts both directions between two neighbours, for a minute.
	DeadLink = &Fault{Needs: "cut", spells: []time.Duration{time.Minute}, out: 1, in: 1, pair: true}
)

// Pauses returns the fault of a process that stops several times, each time for d.
func Pauses(d time.Duration, times int) *Fault {
	return &Fault{Needs: "pause", spells: slices.Repeat([]time.Duration{d}, times)}
}

// onProcesses returns an action on some processes.
func onProcesses(verb timeline.Verb, names ...string) timeline.Action {
	return timeline.Action{Verb: verb, Command: string(verb) + " " + strings.Join(names, " "), Processes: names}
}

// onLinks returns the action that makes links lose a share of what they carry.
func onLinks(from, to []string, share float64) timeline.Action {
	a := timeline.Action{From: from, To: to, Share: share}
	switch from, to := strings.Join(from, ","), strings.Join(to, ","); share {
	case 0:
		a.Verb, a.Command = timeline.Mend, "mend "+from+" "+to
	case 1:
		a.Verb, a.Command = timeline.Cut, "cut "+from+" "+to
	default:
		a.Verb, a.Command = timeline.Loss, fmt.Sprint("loss ", share, " from ", from)
	}
	return a
}

// actions returns the actions that begin the fault between a node and its peers, and those that end it.
func (f *Fault) actions(node, peers []string) (begin, end []timeline.Action) {
	if f.out > 0 {
		begin, end = append(begin, onLinks(node, peers, f.out)), append(end, onLinks(node, peers, 0))
	}
	if f.in > 0 {
		begin, end = append(begin, onLinks(peers, node, f.in)), append(end, onLinks(peers, node, 0))
	}
	if begin == nil {
		return append(begin, onProcesses(timeline.Pause, node...)), append(end, onProcesses(timeline.Resume, node...))
	}
	return begin, end
}

// bear lets a node bear the trial's fault.
func (p *trialRun) bear(node string) {
	f, faulty := p.trial.Fault, []gossip.Address{p.cluster.Address(node)}
	peers := slices.DeleteFunc(p.trial.WithServers(p.cluster.Nodes()), func(name string) bool { return name == node })
	if f.pair {
		peers = neighbours(p.cluster.Nodes(), node, 2)[1:]
		faulty = append(faulty, p.cluster.Address(peers[0]))
	}
	p.watcher.MarkFaulty(faulty...)
	if _, ok := p.cluster.(harness.Cutting); !ok && p.err == nil {
		p.err = fmt.Errorf("half-broken nodes: %w", harness.ErrUnsupported)
	}
	begin, end := f.actions([]string{node}, peers)
	for _, spell := range f.spells {
		p.act(begin...)
		p.pass(spell, nil)
		p.act(end...)
		p.pass(Recovery, nil)
	}
}
