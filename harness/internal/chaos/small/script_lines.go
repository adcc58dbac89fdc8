package small

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/sim"
)

// lineWriter chooses the lines of an outline while they are run, because its test case depends on the run.
type lineWriter struct {
	*chaos.Player
	names  []string // of A, B and so on
	states []nodeState
	apart  []string // nodes in the partition
	cuts   []string // lines of the cuts in force
	how    string   // in which the calls of a half-broken node fail; empty if there is a monitor
	death  string   // kill or unplug
}

// Play runs an outline. The seed decides which node is A, B and so on, and in which phase of its rounds the
// cluster starts. The detector's protocol is not used.
func (o Outline) Play(seed uint64, d chaos.Detector) (chaos.Outcome, error) {
	spec, ok := catalog.ByName(o.Protocol)
	if !ok {
		return chaos.Outcome{}, fmt.Errorf("play %v: unknown protocol", o)
	}
	c := sim.DefaultConfig(spec)
	c.Detector = d.Suspicion
	seed, fail := o.seed(seed), c.Timing.Fail
	player, err := chaos.Start(d.Apply(chaos.Setup{
		Seed: seed, Protocol: o.Protocol, Nodes: o.Nodes, Aligned: c.Aligned, Timing: c.Timing, Freshness: c.Freshness,
		Peers: c.Peers, Servers: c.Servers,
	}), chaos.Patience{Heartbeats: fail, Gossip: 2 * fail, Verdicts: c.AgreementBound(2 * o.Nodes)})
	if err != nil {
		return chaos.Outcome{}, fmt.Errorf("play %v: %w", o, err)
	}
	w := &lineWriter{Player: player, states: make([]nodeState, o.Nodes), death: "kill"}
	if o.alone() {
		w.how, w.death = []string{"drop", "refuse", "hang"}[seed%3], []string{"kill", "unplug"}[seed%2]
	}
	for _, i := range rand.New(rand.NewPCG(seed, 0)).Perm(o.Nodes) { // node1 is special as the seed of the others
		w.names = append(w.names, nodeName(i))
	}
	w.Do("await joined within 1m")
	testing := false
	for i, s := range o.Steps {
		if s.When != AtOnce {
			w.Do("sleep " + s.When.pause(fail).String())
		}
		if testing = i == len(o.Steps)-1 && !o.alone() && w.revives(s); testing {
			w.Do("menu 3")
		}
		w.take(s)
	}
	if o.alone() {
		w.Do(fmt.Sprintf("converge nodes %v %v", 3*c.DetectionBound(len(w.names), len(w.names))+6*fail, fail))
		return w.Outcome()
	}
	if deaths := w.Deaths(); deaths > 0 && !testing {
		w.Do(fmt.Sprintf("menu %d", min(deaths, 2)))
		testing = true
	}
	limit := 3 * c.DetectionBound(len(w.names), len(w.names))
	w.Do(fmt.Sprintf("converge monitor %v %v", limit, 3*fail))
	if testing {
		w.Do(fmt.Sprintf("await results within %v", limit))
	}
	return w.Outcome()
}

// seed returns a seed for the outline. The seeds differ, so that the plans together start in
// all phases of the rounds. They are short enough to type.
func (o Outline) seed(base uint64) uint64 {
	h := fnv.New64a()
	fmt.Fprint(h, base, o)
	return 1 + h.Sum64()%1_000_000
}

func nodeName(i int) string { return fmt.Sprintf("node%d", i+1) }

// revives reports whether a step restarts a node that the monitor has declared dead and can hear again.
func (w *lineWriter) revives(s Step) bool {
	for i, n := range w.states {
		if s.Kind == Restart && s.changes(i, n) && n.down && (n.cut == "" || n.cut == CutFromPeers) {
			if seen, ok := w.World().Monitor().Node(w.World().Address(w.names[i])); ok && seen.Failed {
				return true
			}
		}
	}
	return false
}

// take runs the lines of a step.
func (w *lineWriter) take(s Step) {
	const register = "sleep 10ms" // a node that starts registers with the provider before the next step
	var changed []string
	for i := range w.states {
		if s.changes(i, w.states[i]) {
			w.states[i].undergo(s.Kind)
			changed = append(changed, w.names[i])
		}
	}
	slices.Sort(changed)
	switch s.Kind {
	case Crash:
		w.Do(w.death + " " + strings.Join(changed, " "))
	case Restart:
		w.Do("restart "+strings.Join(changed, " "), register)
	case Join:
		w.names, w.states = append(w.names, nodeName(len(w.names))), append(w.states, nodeState{})
		w.Do("add", register)
	case RestartMonitor:
		w.Do("restart " + harness.Monitor)
	case Heal:
		w.apart, w.cuts = nil, nil
		w.Do("heal")
	case CutOff:
		if w.apart != nil {
			w.Do("mend")
		}
		w.apart = append(w.apart, changed...)
		w.Do("partition " + strings.Join(w.apart, " "))
	}
	w.cutLinks()
}

// cutLinks cuts the links that the nodes' states ask for.
func (w *lineWriter) cutLinks() {
	cut := func(from, to string) {
		line := "cut " + from + " " + to
		if w.how != "" {
			line = "calls " + from + " " + to + " " + w.how
		}
		if !slices.Contains(w.cuts, line) {
			w.cuts = append(w.cuts, line)
			w.Do(line)
		}
	}
	for i, n := range w.states {
		for k, peer := range w.states {
			deaf := peer.cut == CutFromPeers && w.how == "" || peer.cut == CutFromMonitor && w.how != ""
			if i != k && (n.cut == CutFromPeers || deaf) {
				cut(w.names[i], w.names[k])
			}
		}
		if n.cut == CutFromMonitor && w.how == "" {
			cut(w.names[i], harness.Monitor)
		}
	}
}
