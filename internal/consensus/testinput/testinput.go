// Package testinput reads the scripts of the monitor's tests. A script lists what nodes
// report to the monitor, and when. Only tests import this package.
//
// A line is "TIME WORD NODES..." or "FROM..TO WORD NODES...", which repeats the input every
// second from FROM to TO. Times are offsets such as 1.5s. Node n1 stands for n1:5000. The
// words are:
//
//	register n1 n2
//	beat n1 n2
//	report n1 n2=1 n3=0                 (n1's fault vector; its other opinions stay the same)
//	report n1 n2=-                      (n1's fault vector no longer has n2)
//	report n1 gen=7 n2=1                (with n1's generation, which is otherwise 0)
//	states n1 gen=7 hb=3 msgs=12 n2=7   (n1's state map, with n2's generation)
//	states n1 n2=7/5                    (with n2's generation and heartbeat)
//	traffic n1 4096
//	forget n1
//	tick
package testinput

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// Step is one input, with its time since the script's start.
type Step struct {
	At    time.Duration
	Input consensus.Input
}

// Reader reads the scripts of one transcript. Each script continues the one before. The
// zero value is ready for the first.
type Reader struct {
	reported map[gossip.Address]map[gossip.Address]bool // what each node has reported about the others
}

// Parse reads a script and sorts its inputs by time. Inputs at the same time keep their
// order.
func (r *Reader) Parse(text string) ([]Step, error) {
	var steps []Step
	for line := range strings.Lines(text) {
		fields := strings.Fields(line)
		if len(fields) == 0 {
			continue
		}
		parsed, err := parseLine(fields)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", strings.TrimSpace(line), err)
		}
		steps = append(steps, parsed...)
	}
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	for i := range steps {
		steps[i].Input = r.complete(steps[i].Input)
	}
	return steps, nil
}

// changedOpinions is a fault vector that has only the changed opinions. It embeds a Tick to be an
// Input, and complete replaces it by a whole vector.
type changedOpinions struct {
	consensus.Tick
	node       gossip.Address
	says       map[gossip.Address]bool
	leave      []gossip.Address
	generation int32
}

// complete returns in, or the whole vector if in is a changes.
func (r *Reader) complete(in consensus.Input) consensus.Input {
	if r.reported == nil {
		r.reported = map[gossip.Address]map[gossip.Address]bool{}
	}
	switch in := in.(type) {
	case machine.Register:
		delete(r.reported, in.Node)
	case consensus.Forget:
		delete(r.reported, in.Node)
		for _, reported := range r.reported {
			delete(reported, in.Node)
		}
	case changedOpinions:
		reported := r.reported[in.node]
		if reported == nil {
			reported = map[gossip.Address]bool{}
			r.reported[in.node] = reported
		}
		maps.Copy(reported, in.says)
		for _, a := range in.leave {
			delete(reported, a)
		}
		var cells []gossip.Suspicion
		for a, suspected := range reported {
			cells = append(cells, gossip.Suspicion{Address: a, Suspected: suspected})
		}
		return machine.Suspects{Node: in.node, Vector: gossip.NewFaultVector(cells), Generation: in.generation}
	}
	return in
}

func parseLine(fields []string) ([]Step, error) {
	first, last, repeated := strings.Cut(fields[0], "..")
	if !repeated {
		last = first
	}
	from, errFrom := time.ParseDuration(first)
	to, errTo := time.ParseDuration(last)
	if err := cmp.Or(errFrom, errTo); err != nil {
		return nil, err
	}
	if len(fields) < 2 {
		return nil, fmt.Errorf("no word after the time")
	}
	inputs, err := parseInputs(fields[1], fields[2:])
	if err != nil {
		return nil, err
	}
	var steps []Step
	for at := from; at <= to; at += time.Second {
		for _, in := range inputs {
			steps = append(steps, Step{At: at, Input: in})
		}
	}
	return steps, nil
}

func parseInputs(word string, args []string) ([]consensus.Input, error) {
	if word == "tick" {
		return []consensus.Input{consensus.Tick{}}, nil
	}
	if len(args) == 0 {
		return nil, fmt.Errorf("%s of whom?", word)
	}
	first := Address(args[0])
	var inputs []consensus.Input
	switch word {
	case "register", "beat", "forget":
		for _, a := range args {
			inputs = append(inputs, map[string]consensus.Input{
				"register": machine.Register{Node: Address(a)},
				"beat":     machine.Heartbeat{Node: Address(a)},
				"forget":   consensus.Forget{Node: Address(a)},
			}[word])
		}
		return inputs, nil
	case "report":
		c := changedOpinions{node: first, says: map[gossip.Address]bool{}}
		for _, arg := range args[1:] {
			if name, ok := strings.CutSuffix(arg, "=-"); ok {
				c.leave = append(c.leave, Address(name))
				continue
			}
			name, value, err := number(arg)
			if err != nil {
				return nil, err
			}
			if name == "gen" {
				c.generation = value
			} else {
				c.says[Address(name)] = value == 1
			}
		}
		return append(inputs, c), nil
	case "states":
		in := machine.States{Node: first}
		own := gossip.EndpointState{Address: first, AppVersion: 1, Status: gossip.StatusNormal}
		states := []gossip.EndpointState{}
		for _, arg := range args[1:] {
			arg, beat, _ := strings.Cut(arg, "/")
			name, value, err := number(arg)
			heartbeat, errBeat := strconv.ParseInt(cmp.Or(beat, "0"), 10, 32)
			if err := cmp.Or(err, errBeat); err != nil {
				return nil, err
			}
			switch name {
			case "gen":
				own.Generation = value
			case "hb":
				own.Heartbeat = value
			case "msgs":
				in.Messages = value
			default:
				states = append(states, gossip.EndpointState{
					Address: Address(name), AppVersion: 1, Generation: value, Heartbeat: int32(heartbeat),
					Status: gossip.StatusNormal,
				})
			}
		}
		in.Map = gossip.NewStateMap(append(states, own))
		return append(inputs, in), nil
	case "traffic":
		bytes, err := strconv.ParseInt(args[len(args)-1], 10, 64)
		return append(inputs, machine.Traffic{Node: first, Bytes: bytes}), err
	}
	return nil, fmt.Errorf("unknown word %q", word)
}

func number(arg string) (string, int32, error) {
	name, text, _ := strings.Cut(arg, "=")
	value, err := strconv.ParseInt(text, 10, 32)
	return name, int32(value), err
}

// Address returns the address that a short node name stands for.
func Address(name string) gossip.Address { return gossip.Address(name + ":5000") }

// Short replaces the node addresses in a text by the short names of the scripts.
func Short(text string) string { return strings.ReplaceAll(text, ":5000", "") }
