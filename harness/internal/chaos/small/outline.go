// Package small chooses every short plan on every small cluster for package chaos.
//
// An [Outline] is a protocol, a cluster of a few nodes, and up to three steps: nodes crash, restart, join or are cut
// off, links heal, or the monitor restarts. [Outlines] lists them all, [Outline.Play] runs one as lines, and [Run]
// runs all and saves the shortest that fails.
package small

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
)

// Kind is what a step does.
type Kind string

// The kinds of steps. The first five are about one node or about all nodes.
const (
	Crash          Kind = "crash"            // the process ends
	Restart        Kind = "restart"          // the process starts again; if it runs, it ends first
	CutOff         Kind = "cut off"          // the node reaches no other process
	CutFromPeers   Kind = "cut from peers"   // the node reaches only the monitor and the provider
	CutFromMonitor Kind = "cut from monitor" // the node reaches only its peers and the provider
	Join           Kind = "join"             // one more node starts
	Heal           Kind = "heal"             // all links work again
	RestartMonitor Kind = "restart monitor"
)

// Without a monitor, two kinds make a node half broken instead. The outline's seed decides how its calls fail.
var withoutMonitor = strings.NewReplacer(string(CutFromPeers), "mute", string(CutFromMonitor), "deaf")

var kinds = []Kind{Crash, Restart, CutOff, CutFromPeers, CutFromMonitor, Join, Heal, RestartMonitor}

// aboutNodes reports whether steps of kind k name a node.
func (k Kind) aboutNodes() bool { return k != Join && k != Heal && k != RestartMonitor }

// Moment is the time between a step and the step before it. The first step comes after the
// nodes have heard of each other.
type Moment int

// The moments.
const (
	AtOnce Moment = iota
	Soon          // within T_fail: no node has noticed the previous step
	Next          // after T_fail: the nodes notice the previous step
	Late          // long after
)

var moments = []Moment{AtOnce, Soon, Next, Late}

func (m Moment) String() string { return [...]string{"at once", "soon", "next", "late"}[m] }

// pause returns the time between two steps.
func (m Moment) pause(fail time.Duration) time.Duration {
	return [...]time.Duration{0, fail / 2, 3 * fail / 2, 6 * fail}[m]
}

// All stands for all nodes in a [Step].
const All = -1

// Step is one change to a cluster.
type Step struct {
	When Moment
	Kind Kind
	Node int // from 0, or All; nodes that join come after the first ones
}

func (s Step) String() string {
	text := fmt.Sprintf("%s %s", s.When, s.Kind)
	switch {
	case !s.Kind.aboutNodes():
		return text
	case s.Node == All:
		return text + " all"
	}
	return fmt.Sprintf("%s %c", text, 'A'+s.Node)
}

// Outline is a cluster and the steps that change it.
type Outline struct {
	Protocol string
	Nodes    int
	Steps    []Step
}

func (o Outline) String() string {
	nodes := "1 node"
	if o.Nodes > 1 {
		nodes = fmt.Sprintf("%d nodes", o.Nodes)
	}
	return fmt.Sprintf("%s, %s: %s", o.Protocol, nodes, o.steps())
}

func (o Outline) steps() string {
	steps := make([]string, len(o.Steps))
	for i, s := range o.Steps {
		steps[i] = s.String()
	}
	if o.alone() {
		return withoutMonitor.Replace(strings.Join(steps, ", "))
	}
	return strings.Join(steps, ", ")
}

// alone reports whether the cluster has no monitor.
func (o Outline) alone() bool {
	spec, _ := catalog.ByName(o.Protocol)
	return spec.Decides()
}

// fits reports whether the cluster has all processes that the steps need.
func (o Outline) fits() bool {
	return !slices.ContainsFunc(o.Steps, func(s Step) bool { return s.Kind == RestartMonitor }) || !o.alone()
}

// nodeState is the part of a node's state that steps can change.
type nodeState struct {
	down bool
	cut  Kind // which of its links are cut, or empty
}

// allows reports whether a step of kind k changes anything for the node.
func (s nodeState) allows(k Kind) bool {
	switch k {
	case Crash:
		return !s.down
	case Restart:
		return true
	case Heal:
		return s.cut != ""
	case CutOff, CutFromPeers, CutFromMonitor:
		return s.cut == "" && !s.down
	}
	return false
}

// undergo applies a step of kind k to the state.
func (s *nodeState) undergo(k Kind) {
	switch k {
	case Crash:
		s.down = true
	case Restart:
		s.down = false
	case Heal:
		s.cut = ""
	case CutOff, CutFromPeers, CutFromMonitor:
		s.cut = k
	}
}

// changes reports whether the step changes the node with this number and state.
func (s Step) changes(node int, n nodeState) bool {
	return n.allows(s.Kind) && (s.Kind == Heal || s.Node == node || s.Node == All)
}
