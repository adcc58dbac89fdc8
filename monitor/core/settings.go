package core

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/monitor/testcase"
)

// mixed replaces the protocol's name if the nodes run different protocols.
const mixed = "mixed"

// Reported describes the settings that the nodes have reported. Python nodes report none.
type Reported struct {
	// Protocol is the protocol's name, or "mixed" if the nodes differ. It is empty if no node has reported one.
	Protocol string
	// Timing holds the longest value that any node has reported for each interval.
	Timing protocol.Timing
	// Phi is the highest phi threshold of any node, or 0 if all nodes use a fixed timeout.
	Phi float64
}

// nodeSettings holds what nodes have reported with [machine.Settings]. Only nodes that the
// consensus knows have an entry.
type nodeSettings struct {
	nodes   map[gossip.Address]*reportedSettings
	cluster Reported
	// changed is set if a node's settings have changed since survey last computed cluster.
	changed bool
	// nextAt is the earliest time at which a report may trigger the next survey.
	nextAt time.Time
	// warned holds the intervals that the last warning was about, so that it is not repeated.
	warned protocol.Timing
	// differ is set once the monitor has warned that the nodes use different detectors.
	differ bool
}

// reportedSettings holds the settings that were reported under one node name. They come from up to two processes,
// because the node may have restarted, or two processes may use the same name.
type reportedSettings struct {
	// latest is from the process that reported last. other is from a second process, and is zero if there is none.
	latest, other settingsClaim
	connectedAt   time.Time
	// conflict is set while both processes are running.
	conflict bool
}

type settingsClaim struct {
	machine.Settings
	at time.Time // when the settings arrived
}

// settingsKept is how long a process counts as running after its last report of settings, as a multiple of T_fail.
// Running processes report once per T_fail.
const settingsKept = 3

// surveyInterval limits how often reports can trigger a survey of all nodes' settings. A survey visits every node,
// and a caller could report new settings with each call.
const surveyInterval = 50 * time.Millisecond

// take stores the settings that a process has reported.
func (t *reportedSettings) take(now time.Time, s machine.Settings) {
	if t.latest.Process != s.Process {
		t.latest, t.other, t.connectedAt = settingsClaim{}, t.latest, time.Time{}
	}
	if s.Connected && !t.latest.Connected {
		t.connectedAt = now
	}
	t.latest = settingsClaim{s, now}
}

// bothRun reports whether two processes are running under the same name.
//
// A restart can look the same, because the old process's last call may arrive late. To tell the two apart, the
// monitor's reply gives each process the ID of the other, and the process repeats it as Rival. A process that ended
// before the other one started cannot have done so.
func (t *reportedSettings) bothRun(now time.Time) bool {
	a, b := t.latest, t.other
	return b.Process != "" && a.Rival == b.Process && b.Rival == a.Process && now.Sub(b.at) < settingsKept*b.Fail
}

// learn stores a node's settings. If a second process has reported under the same name, the reply identifies it.
func (c *Core) learn(now time.Time, s machine.Settings) machine.Reply {
	name, known := c.state.Known(s.Node)
	if !known {
		return machine.Reply{} // the node reports them again after it has registered
	}
	t := c.settings.nodes[name]
	if t == nil {
		t = &reportedSettings{}
		c.settings.nodes[name] = t
	}
	before := t.latest.Settings
	// Clone the strings, so that they do not keep the request's buffer alive.
	s.Node, s.Process, s.Rival = name, strings.Clone(s.Process), strings.Clone(s.Rival)
	t.take(now, s)
	c.noticeConflict(now, t)
	if s.Protocol != before.Protocol || timing(s) != timing(before) || s.Phi != before.Phi {
		c.noticeTiming(now, s)
		c.settings.changed = true
	}
	if c.settings.changed && !now.Before(c.settings.nextAt) {
		c.settings.nextAt = now.Add(surveyInterval)
		c.survey()
		c.noticeDetectors(now)
	}
	return machine.Reply{Answer: machine.Answer{Rival: machine.Rival{Process: t.other.Process, Runs: t.conflict}}}
}

func timing(s machine.Settings) protocol.Timing {
	return protocol.Timing{Heartbeat: s.Heartbeat, Gossip: s.Gossip, Fail: s.Fail}
}

// noticeConflict warns once when two processes run with one name, and when that is over.
func (c *Core) noticeConflict(now time.Time, t *reportedSettings) {
	was := t.conflict
	t.conflict = t.bothRun(now)
	node := machine.Field{Key: "node", Value: string(t.latest.Node)}
	switch {
	case t.conflict && !was:
		c.warn(now, "two processes use the same node name: stop one of them, or give it another --advertise or --port",
			node, machine.Field{Key: "one", Value: t.other.Process}, machine.Field{Key: "other", Value: t.latest.Process})
	case was && !t.conflict:
		c.warn(now, "only one process uses the node's name now",
			node, machine.Field{Key: "process", Value: t.latest.Process})
	}
}

// noticeTiming warns once if a node's intervals differ from the monitor's. They must be equal, because each side's
// timeouts assume that the other side sends at the same pace.
func (c *Core) noticeTiming(now time.Time, s machine.Settings) {
	its, own := timing(s), c.config.Timing
	if its == own || its == c.settings.warned {
		return
	}
	c.settings.warned = its
	text := fmt.Sprintf("a node runs with other intervals than the monitor: restart the monitor with %s, or the nodes with %s",
		flags(its), flags(own))
	c.warn(now, text, machine.Field{Key: "node", Value: string(s.Node)},
		machine.Field{Key: "its", Value: intervals(its)}, machine.Field{Key: "monitor", Value: intervals(own)})
}

// noticeDetectors warns once if running nodes use different detectors or phi thresholds.
func (c *Core) noticeDetectors(now time.Time) {
	var first *reportedSettings
	was := c.settings.differ
	c.settings.differ = false
	for i := range c.state.Len() {
		n := c.state.At(i)
		t := c.settings.nodes[n.Address]
		switch {
		case t == nil || n.Failed:
		case first == nil:
			first = t
		case t.latest.Phi != first.latest.Phi:
			c.settings.differ = true
			if !was {
				c.warn(now, "nodes use different detectors, so some suspect a silent node later than others",
					machine.Field{Key: "node", Value: string(first.latest.Node)},
					machine.Field{Key: "detector", Value: suspicion(first.latest.Phi).String()},
					machine.Field{Key: "other", Value: string(t.latest.Node)},
					machine.Field{Key: "its", Value: suspicion(t.latest.Phi).String()})
			}
			return
		}
	}
}

// suspicion returns the detector of a node that has reported this threshold.
func suspicion(phi float64) detector.Settings {
	if phi == 0 {
		return detector.Settings{}
	}
	return detector.Settings{Rule: detector.Phi, Threshold: phi}
}

func intervals(t protocol.Timing) string {
	return fmt.Sprintf("heartbeat %v, gossip %v, fail %v", t.Heartbeat, t.Gossip, t.Fail)
}

// flags returns the flags that set these intervals.
func flags(t protocol.Timing) string {
	for _, profile := range []string{"original", "lan"} {
		if p, _ := protocol.ProfileTiming(profile); p == t {
			return "--profile " + profile
		}
	}
	return fmt.Sprintf("--heartbeat %v --gossip %v --fail %v", t.Heartbeat, t.Gossip, t.Fail)
}

// survey updates c.settings.cluster from all running nodes. The protocol and its detection
// bound then apply to new test cases and to a running one.
func (c *Core) survey() {
	c.settings.changed = false
	var now Reported
	own, _ := catalog.ByName(c.config.Protocol)
	for i := range c.state.Len() {
		n := c.state.At(i)
		t := c.settings.nodes[n.Address]
		if t == nil || n.Failed {
			continue
		}
		spec, err := catalog.ByNumber(t.latest.Protocol)
		// The wire number does not include a protocol's parameters, so take them from the monitor's own settings.
		if own.Number == spec.Number {
			spec = own
		}
		switch {
		case err != nil: // the provider has not admitted the node yet
			continue
		case now.Protocol == "":
			now.Protocol = spec.Name
		case now.Protocol != spec.Name:
			now.Protocol = mixed
		}
		now.Timing.Heartbeat = max(now.Timing.Heartbeat, t.latest.Heartbeat)
		now.Timing.Gossip = max(now.Timing.Gossip, t.latest.Gossip)
		now.Timing.Fail = max(now.Timing.Fail, t.latest.Fail)
		now.Phi = max(now.Phi, t.latest.Phi)
	}
	if now.Protocol == "" || now == c.settings.cluster {
		return
	}
	c.settings.cluster = now
	c.setup.Protocol, c.setup.Bound = now.Protocol, c.config.boundOf(now)
	c.state.SetBound(c.setup.Bound)
	if c.running != nil {
		c.running.Identify(c.setup.Protocol, c.setup.Bound)
	}
}

// boundOf returns the detection bound for the settings that nodes have reported. If the
// monitor's own T_fail is longer, it is used instead of theirs.
func (c Config) boundOf(cluster Reported) func(nodes, deaths int) time.Duration {
	p := catalog.Parameters{Timing: cluster.Timing, Aligned: c.Aligned, Detector: suspicion(cluster.Phi)}
	p.Timing.Fail = max(c.Timing.Fail, cluster.Timing.Fail)
	if spec, ok := catalog.ByName(cluster.Protocol); ok {
		p.Protocol = spec
		return p.DetectionBound
	}
	return func(nodes, deaths int) time.Duration { return slowest(p, nodes, deaths) }
}

// Cluster returns the settings that the nodes have reported. If they have reported none, it returns
// the monitor's own, and the protocol that the provider has named.
func (c *Core) Cluster() Reported {
	if c.settings.cluster.Protocol != "" {
		return c.settings.cluster
	}
	return Reported{Protocol: cmp.Or(c.setup.Protocol, c.named), Timing: c.config.Timing, Phi: c.config.Phi}
}

// Bound returns the detection bound for one death in the current cluster.
func (c *Core) Bound() time.Duration { return c.setup.Bound(c.state.Len(), 1) }

// correct returns r with the protocol and intervals that the nodes have reported, in place of the monitor's own.
func (s *nodeSettings) correct(r testcase.Result) testcase.Result {
	if of := s.cluster; of.Protocol != "" {
		r.Protocol = &of.Protocol
		r.Settings.Heartbeat, r.Settings.Gossip = of.Timing.Heartbeat.Seconds(), of.Timing.Gossip.Seconds()
		r.Settings.Fail = of.Timing.Fail.Seconds()
	}
	return r
}

// contested reports whether two processes report in the name of a node. Their reports
// contradict each other, so the monitor uses only their heartbeats.
func (s *nodeSettings) contested(a gossip.Address) bool {
	t := s.nodes[a]
	return t != nil && t.conflict
}

// Trouble describes a problem that keeps a node from taking part in the cluster. It returns "" if none is known.
func (c *Core) Trouble(now time.Time, a gossip.Address) string {
	t := c.settings.nodes[a]
	if t == nil {
		return ""
	}
	switch n, _ := c.state.Node(a); {
	case n.Failed:
		return ""
	case t.conflict:
		return fmt.Sprintf("two processes use its name: %s, and %s", t.other.Process, t.latest.Process)
	case t.latest.Protocol == 0:
		return "waits for the provider"
	case !t.latest.Connected:
		return "has not connected yet (type connect, or start with --connect)"
	case !t.latest.Answered && c.state.Len() > 1 && now.Sub(t.connectedAt) >= t.latest.Fail:
		return "reaches no peer"
	}
	return ""
}
