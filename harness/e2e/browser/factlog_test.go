package browser

import (
	"encoding/json"
	"reflect"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/sim"
)

// facts is the state of a simulated cluster from one instant to another. Pairs have the form "node1 node2".
type facts struct {
	From, To float64
	Lists    map[string][]string
}

// factLog reads facts from the simulator's processes and network, and so shares no code with the event stream.
type factLog struct {
	world   *sim.World
	began   time.Time
	leaving map[string]bool
	acted   bool // the latest entry must not be extended
	facts   []facts
}

func (f *factLog) watch(c sim.Config) (_ *sim.World, err error) {
	if f.world, err = sim.New(c); err == nil {
		f.leaving = map[string]bool{}
		f.world.Observe(sim.Hooks{After: f.look})
	}
	return f.world, err
}

// read takes a line of events.jsonl.
func (f *factLog) read(line []byte) error {
	var l struct {
		Event  string
		Detail json.RawMessage
		Action timeline.Action
	}
	if err := json.Unmarshal(line, &l); err != nil {
		return err
	}
	f.acted = true
	for _, name := range l.Action.Processes {
		f.leaving[name] = l.Action.Verb == timeline.Leave || f.leaving[name] && l.Action.Verb != timeline.Restart
	}
	switch l.Event {
	case "cluster":
		f.began = f.world.Now()
	case "declared dead", "declared alive", "forgotten":
		var names []string
		err := json.Unmarshal(l.Detail, &names)
		f.facts = append(f.facts, facts{f.now(), f.now(), map[string][]string{l.Event: names}})
		return err
	}
	return nil
}

func (f *factLog) now() float64 { return f.world.Now().Sub(f.began).Seconds() }

func (f *factLog) look() {
	if f.began.IsZero() {
		return
	}
	lists, last := f.lists(), len(f.facts)-1
	if !f.acted {
		if f.facts[last].To = f.now(); reflect.DeepEqual(lists, f.facts[last].Lists) {
			return
		}
	}
	f.facts, f.acted = append(f.facts, facts{f.now(), f.now(), lists}), false
}

func (f *factLog) lists() map[string][]string {
	w, lists := f.world, map[string][]string{}
	add := func(list, item string, holds bool) {
		if holds {
			lists[list] = append(lists[list], item)
		}
	}
	processes := w.Nodes()
	if !w.Config().Alone() {
		processes = append(processes, harness.Monitor)
	}
	for _, name := range processes {
		runs := w.Running(name) && !f.leaving[name]
		add("dead", name, !runs)
		add("paused", name, runs && w.Paused(name))
		for _, to := range processes {
			add("blocked", name+" "+to, runs && w.Running(to) && !f.leaving[to] && !w.Calls(name, to))
		}
		if runs && w.Node(name) != nil {
			f.opinions(name, add)
		}
	}
	if m := w.Monitor(); m != nil {
		nodes := m.Nodes()
		for i, n := range nodes {
			add("failed", n.Address.Name(), n.Failed)
			for j, of := range nodes {
				add("counted", n.Address.Name()+" "+of.Address.Name(), i != j && n.Eligible && m.Suspects(i, j))
			}
		}
	}
	return lists
}

// opinions adds the suspicions of a node that lead to verdicts, and without a monitor its own verdicts.
func (f *factLog) opinions(name string, add func(list, item string, holds bool)) {
	node := f.world.Node(name)
	if !f.world.Config().Alone() {
		for e := range node.Endpoints() {
			add("knows", name+" "+e.Address.Name(), true)
			add("suspects", name+" "+e.Address.Name(), e.Suspected)
		}
		return
	}
	verdicts, _ := node.Verdicts()
	for _, m := range verdicts.Members {
		pair := name + " " + m.Node.Name()
		add("knows", pair, m.Status != agreement.Unknown)
		add("suspects", pair, slices.Contains([]agreement.Status{agreement.Suspicion, agreement.Dead}, m.Status))
		add("declares", pair, m.Status == agreement.Dead)
	}
}
