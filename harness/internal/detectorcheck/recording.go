package detectorcheck

import (
	"errors"
	"reflect"
	"time"

	"gossiprpc/gossipnode/process"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/machine"
)

// nodeRecording keeps what goes into a node, and what comes out.
type nodeRecording struct {
	machine.Machine
	config  process.Config
	times   []time.Time
	events  []machine.Event
	outputs []recordedOutput
}

type recordedOutput struct {
	effects  []machine.Effect
	deadline time.Time
}

func step(m machine.Machine, now time.Time, e machine.Event) recordedOutput {
	effects := m.Step(now, e)
	deadline, _ := m.Deadline()
	return recordedOutput{effects, deadline}
}

// Step implements [machine.Machine].
func (t *nodeRecording) Step(now time.Time, e machine.Event) []machine.Effect {
	out := step(t.Machine, now, e)
	t.times, t.events, t.outputs = append(t.times, now), append(t.events, e), append(t.outputs, out)
	return out.effects
}

// replay feeds the events to a new node that has no cluster around it.
func (t *nodeRecording) replay() (outputs []recordedOutput, err error) {
	m, err := process.New(t.config)
	for i := 0; err == nil && i < len(t.events); i++ {
		outputs = append(outputs, step(m, t.times[i], t.events[i]))
	}
	return outputs, err
}

// linkRecordings has those of the two ends of the dead link.
type linkRecordings []*nodeRecording

func (all *linkRecordings) wrap(l sim.Life, m machine.Machine) machine.Machine {
	if l.Name != "node1" && l.Name != "node2" {
		return m
	}
	t := &nodeRecording{Machine: m, config: l.Settings.(process.Config)}
	*all = append(*all, t)
	return t
}

// check returns an error if a node does something else with the same events. If further replays agree with each
// other, chance is not the cause, but something that the other nodes have done.
func (all *linkRecordings) check() error {
	for _, t := range *all {
		first, err := t.replay()
		if err != nil {
			return err
		}
		if reflect.DeepEqual(first, t.outputs) {
			continue
		}
		second, errSecond := t.replay() // the first has changed what the cluster had left in global variables
		third, errThird := t.replay()
		if err := errors.Join(errSecond, errThird); err != nil {
			return err
		}
		if reflect.DeepEqual(second, third) {
			return errors.New("a node does something else with the same events if it runs alone; the nodes probably " +
				"share a global variable, which processes cannot")
		}
		return errors.New("the same events give different effects, so runs cannot be repeated; the cause is " +
			"probably the order of a map, random numbers that are not from Node.Random, the clock, or a global counter")
	}
	return nil
}
