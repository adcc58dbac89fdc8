package cases_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/monitor/testcase"
)

// A defect takes a step in place of a process's machine.
type defect func(p *process, now time.Time, ev machine.Event) []machine.Effect

// process is a machine with a defect.
type process struct {
	machine.Machine
	sim.Life
	defect defect
	entry  *time.Time // of the first test case at the monitor's menu; zero before it
}

func (p *process) Step(now time.Time, ev machine.Event) []machine.Effect {
	if _, typed := ev.(machine.Line); typed && p.Name == harness.Monitor && p.entry.IsZero() {
		*p.entry = now
	}
	return p.defect(p, now, ev)
}

// backend returns the simulator with the defect in each process.
func (d defect) backend() harness.Backend {
	return sim.Backend{World: func(c sim.Config) (*sim.World, error) {
		entry := new(time.Time)
		c.Wrap = func(l sim.Life, m machine.Machine) machine.Machine { return &process{m, l, d, entry} }
		return sim.New(c)
	}}
}

// A period says when a defect shows.
type period func(p *process, now time.Time) bool

func after20s(p *process, now time.Time) bool { return now.Sub(p.Began) > 20*time.Second }
func inTheCase(p *process, _ time.Time) bool  { return !p.entry.IsZero() }

func only(name string, when period) period {
	return func(p *process, now time.Time) bool { return p.Name == name && when(p, now) }
}

// mute makes nodes drop their messages, and take them for answered.
func mute(when period) defect {
	return func(p *process, now time.Time, ev machine.Event) (kept []machine.Effect) {
		for effects := p.Machine.Step(now, ev); len(effects) > 0; effects = effects[1:] {
			call, _ := effects[0].(machine.Call)
			if _, toPeer := call.Request.(machine.Message); toPeer && when(p, now) {
				effects = append(effects, p.Machine.Step(now, machine.Ended{ID: call.ID})...)
			} else {
				kept = append(kept, effects[0])
			}
		}
		return kept
	}
}

// ignoring makes nodes receive digests, and not merge some entries.
func ignoring(when period, ignores func(p *process, from gossip.Address, e gossip.DigestEntry) bool) defect {
	return func(p *process, now time.Time, ev machine.Event) []machine.Effect {
		called, _ := ev.(machine.Called)
		m, _ := called.Request.(machine.Message)
		if g, ok := m.Message.(gossip.Gossip); ok && when(p, now) {
			ignored := func(e gossip.DigestEntry) bool { return ignores(p, m.From, e) }
			m.Message = gossip.Gossip{Digest: slices.DeleteFunc(slices.Clone(g.Digest), ignored)}
			ev = machine.Called{Request: m}
		}
		return p.Machine.Step(now, ev)
	}
}

func everything(*process, gossip.Address, gossip.DigestEntry) bool { return true }

func hearsay(_ *process, from gossip.Address, e gossip.DigestEntry) bool { return e.Address != from }

func restarts(p *process, _ gossip.Address, e gossip.DigestEntry) bool {
	return int64(e.Generation) > p.Began.Add(20*time.Second).Unix()
}

// misreading changes the state maps that reach the monitor.
func misreading(change func(*machine.States)) defect {
	return func(p *process, now time.Time, ev machine.Event) []machine.Effect {
		called, _ := ev.(machine.Called)
		if s, ok := called.Request.(machine.States); ok {
			s.Map = slices.Clone(s.Map)
			change(&s)
			ev = machine.Called{Request: s}
		}
		return p.Machine.Step(now, ev)
	}
}

// omniscient lets a state map claim each future generation of its peers.
func omniscient(s *machine.States) {
	for i := range s.Map {
		if s.Map[i].Address != s.Node {
			s.Map[i].Generation += 3600
		}
	}
}

// writing changes what the monitor appends to results.txt and to results.jsonl.
func writing(change func(text, line []byte) (_, _ []byte)) defect {
	return func(p *process, now time.Time, ev machine.Event) []machine.Effect {
		effects := p.Machine.Step(now, ev)
		find := func(ending string) int {
			return slices.IndexFunc(effects, func(e machine.Effect) bool {
				w, _ := e.(machine.Write)
				return strings.HasSuffix(w.File, ending)
			})
		}
		if i, k := find(".txt"), find(".jsonl"); i >= 0 {
			text, line := effects[i].(machine.Write), effects[k].(machine.Write)
			text.Data, line.Data = change(text.Data, line.Data)
			effects[i], effects[k] = text, line
		}
		return effects
	}
}

// misspelling replaces a text in results.txt.
func misspelling(right, wrong string) defect {
	return writing(func(text, line []byte) (_, _ []byte) {
		return bytes.Replace(text, []byte(right), []byte(wrong), 1), line
	})
}

// lying changes a result in both files alike.
func lying(change func(*testcase.Result)) defect {
	return writing(func(_, line []byte) (_, _ []byte) {
		var r testcase.Result
		if err := json.Unmarshal(line, &r); err != nil {
			panic(err)
		}
		change(&r)
		line, err := r.Line()
		if err != nil {
			panic(err)
		}
		return []byte(r.File()), line
	})
}
