package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/timeline"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/machine"
)

// simulated is a cluster in the simulator.
type simulated interface{ World() *sim.World }

// isVirtual reports whether a cluster runs in virtual time.
func isVirtual(c harness.Cluster) bool {
	_, ok := c.(history.Telling)
	return ok
}

// roundTrip returns the mean round-trip time of a simulated network, and 0 for a real one.
func roundTrip(c harness.Cluster) time.Duration {
	virtual, ok := c.(simulated)
	if !ok {
		return 0
	}
	return 2 * max(virtual.World().Servers().Delay.Mean(), virtual.World().Peers().Delay.Mean())
}

// simCommands returns the commands that only the simulator has.
func simCommands() map[string]command {
	all := map[string]command{}
	virtual := func(name, usage, help string, least, most int) {
		all[name] = command{usage, help, least, most, acting((*commands).simulate)}
	}
	virtual("calls", "FROM TO drop|refuse|hang|pass",
		"Break the calls from the nodes FROM to the nodes TO, but not the calls back. With drop, connecting times out. "+
			"With hang, calls connect but get no answer. pass repairs them.", 3, 3)
	virtual("distance", "FROM TO D", "Add D to the round-trip time between the nodes FROM and the nodes TO.", 3, 3)
	virtual("leave", "NODE...", "Make nodes leave the cluster gracefully. Needs monitor=off or +agree.", 1, -1)
	virtual("redirect", "NODE OTHER", "Make a dead node's name resolve to another node, until it restarts.", 2, 2)
	virtual("clock", "NODE [-]D", "Move a node's wall clock forward or back.", 2, 2)
	virtual("ghosts", "N", "Make the provider list N names whose hosts never answer.", 1, 1)
	virtual("network", "peers|servers lose SHARE | duplicate SHARE | delay SHARE D",
		"Disturb this fraction of the messages between nodes (peers), or with monitor and provider (servers).", 3, 4)
	virtual("slow", "NODE D", "Make a node take the time D for each event. 0s makes it fast again.", 2, 2)
	return all
}

// simulate runs a command that only the simulator has.
func (c *commands) simulate(l line) error {
	virtual, ok := c.cluster.(simulated)
	if !ok {
		return fmt.Errorf("%s: %w: it needs virtual time", l.name, harness.ErrUnsupported)
	}
	c.log.say("%s", l)
	args, err := c.expandNames(l.name, canonical(l.args))
	if err == nil {
		parser := c.bounds.durations()
		err = c.act(l, simAction(l.name, args), func() error { return simulate(virtual.World(), parser, l.name, args) })
	}
	return prefixed(l.name, err)
}

// simAction returns the action for a command of the simulator.
func simAction(word string, args []string) timeline.Action {
	switch {
	case word == "leave":
		return timeline.Action{Verb: timeline.Leave, Processes: args}
	case word == "calls":
		return timeline.Action{Verb: timeline.Calls, From: splitNames(args[:1]), To: splitNames(args[1:2]), Text: args[2]}
	case word == "network" && args[0] == "peers" && args[1] == "lose":
		if share, err := harness.ParseLoss(args[2]); err == nil { // simulate reports an invalid share
			return timeline.Action{Verb: timeline.Loss, Share: share}
		}
	}
	return timeline.Action{Verb: timeline.Other}
}

// expandNames replaces ranges and words such as "others" in a command's arguments by the names of the nodes.
func (c *commands) expandNames(word string, args []string) ([]string, error) {
	switch {
	case word == "leave":
		return c.names.processes(args)
	case word == "ghosts" || word == "network":
		return args, nil
	case checkWord(word, args) != nil: // canonical has joined "machine 2" into one argument
		return nil, checkWord(word, args)
	case word == "clock" || word == "slow":
		names, err := c.names.processes(args[:1])
		return []string{strings.Join(names, ","), args[1]}, err
	}
	from, to, err := c.names.ends(args[0], args[1])
	return append([]string{strings.Join(from, ","), strings.Join(to, ",")}, args[2:]...), err
}

// Simulate applies calls, clock, distance, ghosts, leave, mend, network, redirect or slow to a world. Word and
// arguments come from [ReadLine].
func Simulate(w *sim.World, word string, args []string) error {
	return simulate(w, durations{speed: 1, timing: w.Config().Timing}, word, args)
}

// mostGhosts limits the argument of the command ghosts, because scripts may come over the network.
const mostGhosts = 1000

func simulate(w *sim.World, s durations, word string, args []string) error {
	switch word {
	case "clock", "slow":
		text, back := strings.CutPrefix(args[1], "-")
		d, err := s.parse(text)
		if err != nil || d > time.Hour || back && word == "slow" {
			return fmt.Errorf("%q is not a duration of up to 1h: %s", args[1], spanHelp)
		}
		names, set := splitNames(args[:1]), w.SetClock
		if word == "slow" {
			set = w.SetWork
		} else if back {
			d = -d
		}
		return eachPair(w, names, names[:1], func(name, _ string) { set(name, d) })
	case "calls":
		return breakCalls(w, splitNames(args[:1]), splitNames(args[1:2]), args[2])
	case "distance":
		d, err := s.parse(args[2])
		if err != nil || d > time.Hour {
			return fmt.Errorf("%q is not a duration of up to 1h: %s", args[2], spanHelp)
		}
		return eachPair(w, splitNames(args[:1]), splitNames(args[1:2]), func(a, b string) { w.SetDistance(a, b, d) })
	case "leave":
		if c := w.Config(); !c.Agree && !c.Protocol.Leaves() && c.Protocol.Style() != protocol.Library {
			return fmt.Errorf("nodes of %s cannot leave: want library, swim or --agree", c.Protocol.Name)
		}
		return eachPair(w, args, args[:min(1, len(args))], func(name, _ string) { w.Leave(name) })
	case "redirect":
		if w.Address(args[0]) == "" || w.Running(args[0]) || w.Address(args[1]) == "" {
			return fmt.Errorf("%q: want a dead node and another node", strings.Join(args, " "))
		}
		w.Redirect(args[0], args[1])
	case "ghosts":
		n, err := strconv.Atoi(args[0])
		if err != nil || n < 1 || n > mostGhosts {
			return fmt.Errorf("%q is not a number from 1 to %d", args[0], mostGhosts)
		}
		for _, a := range w.Ghosts(n) {
			w.Tell(harness.Provider, machine.Join{Node: a})
		}
	case "mend":
		switch {
		case len(args) == 0:
			w.Partition()
		case len(args) == 2 && IsProcess(w, args[0]) && IsProcess(w, args[1]):
			w.Mend(args[0], args[1])
		default:
			return fmt.Errorf("%q: want two processes or none", strings.Join(args, " "))
		}
	case "network":
		return disturb(w, s, args)
	default:
		return errors.New("not a word of virtual time")
	}
	return nil
}

// breakCalls runs the command calls.
func breakCalls(w *sim.World, from, to []string, how string) error {
	breakage, ok := map[string]sim.Breakage{
		"drop": sim.Dropping, "refuse": sim.Refusing, "hang": sim.Hanging, "pass": sim.Unbroken,
	}[how]
	if !ok {
		return fmt.Errorf("%q: want drop, refuse, hang or pass", how)
	}
	return eachPair(w, from, to, func(a, b string) { w.Break(a, b, breakage) })
}

// eachPair calls do for each node in from with each node in to. It returns an error if a name is no node's.
func eachPair(w *sim.World, from, to []string, do func(a, b string)) error {
	for _, name := range slices.Concat(from, to) {
		if w.Address(name) == "" {
			return fmt.Errorf("%q is not a node, want node1 to node%d", name, len(w.Nodes()))
		}
	}
	for _, a := range from {
		for _, b := range to {
			do(a, b)
		}
	}
	return nil
}

// IsProcess reports whether a world has a process with this name.
func IsProcess(w *sim.World, name string) bool {
	return name == harness.Monitor || name == harness.Provider || w.Address(name) != ""
}

// disturb runs the command network.
func disturb(w *sim.World, s durations, args []string) error {
	n, set := w.Peers(), w.SetPeers
	if args[0] == "servers" {
		n, set = w.Servers(), w.SetServers
	} else if args[0] != "peers" {
		return fmt.Errorf("unknown links %q, want peers or servers", args[0])
	}
	share, err := harness.ParseLoss(args[2])
	switch {
	case err != nil:
		return fmt.Errorf("%q is not a share, want 0 to 1, such as 0.1 or 10%%", args[2])
	case args[1] == "lose" && len(args) == 3:
		n.Loss = share
	case args[1] == "duplicate" && len(args) == 3:
		n.Duplicate = share
	case args[1] == "delay" && len(args) == 4:
		n.Reorder = share
		if n.Late, err = s.parse(args[3]); err != nil {
			return err
		}
	default:
		return fmt.Errorf("%q: want lose SHARE, duplicate SHARE or delay SHARE D", strings.Join(args[1:], " "))
	}
	set(n)
	return nil
}
