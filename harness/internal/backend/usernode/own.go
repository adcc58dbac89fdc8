// Package usernode describes nodes that users wrote: programs in any language that run in a cluster in
// place of this project's nodes.
//
// [New] reads the command that starts such a node. Backends ask [Nodes.Has] which nodes it replaces,
// and get the command line of each from [Nodes.Command].
package usernode

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
)

// Nodes are the user's nodes in a cluster. A nil *Nodes has none.
type Nodes struct {
	command string
	mix     string
}

// Mixes that are not numbers.
const (
	All  = "all"
	Half = "half"
)

// Place says where a node runs, and whom it calls.
type Place struct {
	Host string // with Port, the node's name in the cluster
	Port int    // the port that the node must listen on
	// Seed, Monitor and Provider are the addresses HOST:PORT of the processes that the node calls.
	Seed, Monitor, Provider string
	catalog.Parameters
}

// slots maps the names that a command may have in braces to their values.
var slots = map[string]func(Place) string{
	"port":      func(p Place) string { return strconv.Itoa(p.Port) },
	"host":      func(p Place) string { return p.Host },
	"name":      func(p Place) string { return p.Host + ":" + strconv.Itoa(p.Port) },
	"seed":      func(p Place) string { return p.Seed },
	"monitor":   func(p Place) string { return p.Monitor },
	"provider":  func(p Place) string { return p.Provider },
	"protocol":  func(p Place) string { return p.Protocol.Name },
	"heartbeat": func(p Place) string { return seconds(p.Timing.Heartbeat) },
	"gossip":    func(p Place) string { return seconds(p.Timing.Gossip) },
	"fail":      func(p Place) string { return seconds(p.Timing.Fail) },
}

// slotNames lists the slots for people.
const slotNames = "{port} {host} {name} {seed} {monitor} {provider} {protocol} {heartbeat} {gossip} {fail}"

func seconds(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) }

// slot matches a word in braces, with the dollar sign that makes it a shell's variable.
var slot = regexp.MustCompile(`\$?\{[a-z_]+\}`)

// New returns the nodes that a command starts. A shell runs the command. mix says how many of a
// cluster's nodes they are: [All], [Half], or a number.
func New(command, mix string) (*Nodes, error) {
	if strings.TrimSpace(command) == "" {
		return nil, errors.New("the command is empty")
	}
	if _, err := strconv.Atoi(command); err == nil {
		return nil, errors.New("NODES is the number of nodes")
	}
	for _, found := range slot.FindAllString(command, -1) {
		if found[0] == '{' && slots[found[1:len(found)-1]] == nil {
			return nil, fmt.Errorf("unknown slot %s (there are %s)", found, slotNames)
		}
	}
	if !CheckMix(mix) {
		return nil, fmt.Errorf("%q is not a share of the nodes, want %s, %s or a number", mix, All, Half)
	}
	return &Nodes{command, mix}, nil
}

// CheckMix reports whether text is a valid mix.
func CheckMix(text string) bool {
	n, err := strconv.Atoi(text)
	return text == All || text == Half || err == nil && n > 0
}

// Has reports whether the user wrote the node with this number, counted from 1, of a cluster that
// began with so many nodes. The user's nodes are spread evenly, and the last node is one of them.
func (n *Nodes) Has(number, nodes int) bool {
	if n == nil {
		return false
	}
	var theirs int
	switch n.mix {
	case All:
		return true
	case Half:
		theirs = nodes / 2
	default:
		theirs, _ = strconv.Atoi(n.mix) // New has checked it
	}
	theirs = min(theirs, nodes)
	return number*theirs/nodes > (number-1)*theirs/nodes
}

// takes reports whether the command has a slot.
func (n *Nodes) takes(name string) bool { return strings.Contains(n.command, "{"+name+"}") }

// Check returns an error if the command cannot start nodes with these parameters. samePort says that
// every node has a computer of its own, so that all may listen on one port.
func (n *Nodes) Check(p catalog.Parameters, samePort bool) error {
	if n == nil {
		return nil
	}
	scales := n.takes("heartbeat") && n.takes("gossip") && n.takes("fail")
	switch {
	case !samePort && !n.takes("port") && !n.takes("name"):
		return fmt.Errorf("%s: each node needs a port of its own, want {port} in the command", n.command)
	case p.Timing != protocol.DefaultTiming() && !scales:
		return fmt.Errorf("%s: the cluster does not have the usual intervals, want {heartbeat}, {gossip} and {fail} in the "+
			"command, or SPEED=1", n.command)
	}
	return nil
}

// Command returns the command for a node's place.
func (n *Nodes) Command(p Place) string {
	return slot.ReplaceAllStringFunc(n.command, func(found string) string {
		if found[0] == '$' {
			return found
		}
		return slots[found[1:len(found)-1]](p)
	})
}
