package scenario

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/gossipnode/swim"
	"gossiprpc/harness"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/monitor/testcase"
)

// This file holds the result of a test case against what the harness has seen itself.

// gossiping is a cluster that tells which heartbeats its nodes have.
type gossiping interface {
	// Digests returns the digest of each node, and lists the nodes that run the user's own program.
	Digests(ctx context.Context) (_ digests, own []string, _ error)
}

type digests = map[gossip.Address]gossip.Digest

// entry is what the harness has seen of the last test case that it has begun at the menu.
type entry struct {
	kind    testcase.Case
	at      time.Time     // just after the entry
	lasted  time.Duration // from then until results.txt last lacked the result
	stalled time.Duration // the longest delay of the harness's own polls since then
	digests digests       // at the entry; nil if the script does not need them
	own     []string
}

// enter notes that a test case has begun.
func (r *run) enter(kind testcase.Case) (err error) {
	r.entry = entry{kind: kind, at: r.cluster.Now()}
	if r.monitorUp && r.mayExpect("gossip", "figures") { // real clusters type collect to get the digests
		r.entry.digests, r.entry.own, err = r.digests()
	}
	return err
}

func (r *run) digests() (digests, []string, error) {
	c, ok := r.cluster.(gossiping)
	if !ok {
		return nil, nil, fmt.Errorf("the nodes' heartbeats: %w", harness.ErrUnsupported)
	}
	return c.Digests(r.ctx)
}

// witnesses returns the running nodes. It leaves out the user's own nodes whose state maps have no heartbeat of a peer.
func (r *run) witnesses() []string {
	return without(r.cluster.Nodes(), func(name string) bool {
		a := r.cluster.Address(name)
		ofPeer := func(e gossip.DigestEntry) bool { return e.Address != a && e.Heartbeat > 0 }
		return !r.nodes[name].up || slices.Contains(r.entry.own, name) && !slices.ContainsFunc(r.entry.digests[a], ofPeer)
	})
}

// expectGossip checks that heartbeats from the time of the last test case spread. A case may end before they have
// reached everybody, so they get the time that news of a return may take.
func (r *run) expectGossip(c CaseResult) error {
	nodes := r.witnesses()
	if len(nodes) < 2 {
		r.say("gossip is not checked: fewer than two running nodes report the heartbeats of their peers")
		return nil
	}
	for first := true; ; first = false {
		now, _, err := r.digests()
		if err != nil {
			return err
		}
		lack, none := r.lackOfGossip(nodes, now)
		took := r.cluster.Now().Sub(r.entry.at)
		late := took >= r.returnBound()
		switch unaware := r.unaware(c, nodes, now); {
		case none && (late || first && !r.spec.Protocol.Decides() && took > r.spec.Timing.Gossip+r.reportInterval()):
			return unmetf("gossip has not run: no node has received a new heartbeat of a peer in %s", seconds(took))
		case late && lack != "":
			return unmetf("gossip does not spread: %s in %s", lack, seconds(took))
		case first && unaware != "":
			return unmetf("gossip does not spread: the case has ended, but %s", unaware)
		case lack == "":
			return nil
		}
		next := r.cluster.Now().Add(r.spec.Timing.Gossip / 3)
		polled := func() (bool, string, error) { return !r.cluster.Now().Before(next), lack, nil }
		if err := r.until("new heartbeats to spread", r.spec.Timing.Gossip, polled); err != nil {
			return err
		}
	}
}

// lackOfGossip names a node that has had too few new heartbeats since the entry, or whose own have reached nobody.
// Gossip must bring each node those of half of its peers. Other detectors relay none, so one peer is enough.
func (r *run) lackOfGossip(nodes []string, now digests) (lack string, none bool) {
	has, spread := map[string]int{}, map[string]bool{}
	for _, peer := range nodes {
		a := r.cluster.Address(peer)
		old, _ := r.entry.digests[a].Get(a)
		for _, name := range nodes {
			had, _ := r.entry.digests[r.cluster.Address(name)].Get(a)
			e, _ := now[r.cluster.Address(name)].Get(a)
			if name != peer && e != had && e.NewerThan(old.Generation, old.Heartbeat) {
				has[name]++
				spread[peer] = true
			}
		}
	}
	for _, name := range nodes {
		switch {
		case has[name] == 0 || has[name] < len(nodes)/2 && !r.spec.Protocol.Decides():
			const text = "%s has received new heartbeats of only %d of its %d running peers"
			return fmt.Sprintf(text, name, has[name], len(nodes)-1), len(has) == 0
		case !spread[name] && !slices.Contains(r.entry.own, name): // an own node may restart in its old generation
			lack = "no node has received a new heartbeat of " + name
		}
	}
	return lack, false
}

// unaware names the nodes of our program that lack the generation of a node whose return has ended the case.
func (r *run) unaware(c CaseResult, nodes []string, now digests) string {
	if c.Case != int(testcase.Revival) || r.spec.Protocol.Decides() {
		return ""
	}
	for _, back := range c.Victims {
		a := r.cluster.Address(back)
		its, _ := now[a].Get(a)
		lacking := without(nodes, func(name string) bool {
			e, _ := now[r.cluster.Address(name)].Get(a)
			return e.Generation >= its.Generation || slices.Contains(r.entry.own, name)
		})
		if len(lacking) > 0 {
			return fmt.Sprintf("%s's new generation has not reached %s", back, listed(lacking))
		}
	}
	return ""
}

func (r *run) reportInterval() time.Duration { return r.spec.Timing.StateInterval(r.spec.Nodes) }

// roundTrip returns the mean round-trip time of a simulated network, and 0 for a real one.
func (r *run) roundTrip() time.Duration {
	virtual, ok := r.cluster.(interface{ World() *sim.World })
	if !ok {
		return 0
	}
	return 2 * max(virtual.World().Servers().Delay.Mean(), virtual.World().Peers().Delay.Mean())
}

// returnBound returns the time within which all nodes must have reported a return.
func (r *run) returnBound() time.Duration {
	return max(r.bound(), r.spec.ReturnBound(r.spec.Nodes, r.down()))
}

// expectFigures checks the number of blocks in results.txt, and the time and the messages of the last one.
// awaitResults has checked that the time is not too long.
func (r *run) expectFigures(c CaseResult) error {
	text, records, err := r.cluster.Results(r.ctx)
	if err != nil {
		return err
	}
	blocks, lines := len(block.FindAllIndex(text, -1)), bytes.Count(records, []byte("\n"))
	if blocks != len(r.cases) || lines != len(r.cases) {
		return unmetf("results.txt has %s and results.jsonl %s after %s", plural(blocks, "block"), plural(lines, "line"),
			plural(len(r.cases), "test case"))
	}
	printed, slack := time.Duration(c.Printed*float64(time.Second)), r.spec.Timing.Heartbeat
	if r.options.Backend.Name() != "sim" {
		slack = max(slack, time.Second) // the monitor's disk is no faster at a higher speed
	}
	if r.entry.lasted-printed > slack {
		return r.unlessStalled(r.entry.lasted-printed-slack, fmt.Errorf(
			"results.txt has the time %s, but the case was still running %s after it was started",
			seconds(printed), seconds(r.entry.lasted)))
	}
	least, most, known := r.messageRange(c, printed)
	if !known {
		r.remark("the message count is not checked: the harness does not know how many messages these nodes send")
	} else if c.Messages < least || c.Messages > most {
		return r.unlessStalled(r.spec.Timing.Gossip/2, fmt.Errorf(
			"results.txt has %d messages, but %s should send %d to %d in %s",
			c.Messages, plural(len(r.witnesses()), "node"), least, most, seconds(printed)))
	}
	return nil
}

// unlessStalled blames the cluster for err, or the machine if it has held up the harness for the time d.
func (r *run) unlessStalled(d time.Duration, err error) error {
	if r.entry.stalled >= d {
		return fmt.Errorf("%w for %s: %w", errStoodStill, seconds(r.entry.stalled), err)
	}
	return harness.Unmet(err)
}

// messageRange returns how many messages the nodes count in the time d. The monitor reads their counters from their
// state maps, so the time that it covers differs from d by up to the age of those.
func (r *run) messageRange(c CaseResult, d time.Duration) (least, most int, known bool) {
	t, nodes := r.spec.Timing, float64(r.spec.Nodes)
	steady := float64(len(without(r.witnesses(), func(name string) bool { return slices.Contains(c.Victims, name) })))
	// A node reports one call at a time. A map may wait for five calls of the previous report, and is the third call.
	age := r.reportInterval() + (5+3)*r.roundTrip()
	shortest, longest := float64(d-age), float64(d+age)
	slowest, fastest, each := t.Gossip, t.Gossip, 1.0 // a round counts once, however many calls it needs
	switch {
	case r.spec.Protocol.Style() == protocol.SWIM:
		// A ping and its answer, and four messages by way of each of three helpers.
		slowest, fastest, each = swim.Slowest*t.Heartbeat, t.Heartbeat, 2+4*3
	case r.spec.Protocol.Decides() || len(r.entry.own) > 0:
		return 0, 0, false
	case r.spec.Agree:
		fastest, each = min(t.Heartbeat, t.Gossip/2), nodes // a node may ask or tell all others, also between rounds
	case !c.AtRest || c.Case == int(testcase.Revival):
		each = 2 // a first digest is answered
	}
	most = int(nodes * (each*longest/float64(fastest) + 1))
	if each > 1 {
		handshakes := r.spec.Nodes
		if r.roundTrip() >= t.Gossip/4 { // late answers make a round call further peers, so all pairs may meet at once
			handshakes *= r.spec.Nodes
		}
		most += 4 * handshakes
	}
	return max(0, int(steady*shortest/float64(slowest))-1), most, true
}
