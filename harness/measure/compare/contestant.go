// Package compare measures failure detectors under the same faults: the protocols of this project, which
// also run in virtual time, and other systems such as hashicorp/memberlist. Runs with the same seed have the same
// slow nodes and lose the same node, so that small differences show.
package compare

import (
	"slices"
	"strconv"
	"strings"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/contestant"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/internal/config"
)

// Memberlist is the name of the other system that also runs without containers.
const Memberlist = settings.Memberlist

// Contestant is a failure detector to compare.
type Contestant struct {
	Name                string // as the user names it, such as "brr+emission"
	harness.ClusterSpec        // without nodes and seed
	OwnTiming           bool   // HEARTBEAT, GOSSIP and FAIL do not apply
	Foreign             bool   // another system, which the setting NODE names; it runs in real time only

	node  string  // the value of NODE, for another system
	speed float64 // divides all intervals
}

// running returns the contestant whose nodes have these parameters. A detector with verdicts of its own
// runs without a monitor.
func running(name string, p protocol.Parameters) Contestant {
	alone, own := p.Protocol.Decides(), p.Protocol.Pings || p.Timing != protocol.DefaultTiming()
	return Contestant{Name: name, ClusterSpec: harness.ClusterSpec{Parameters: p, Alone: alone}, OwnTiming: own, speed: 1}
}

// Contestants returns all contestants.
func Contestants() []Contestant {
	var all []Contestant
	add := func(name string, p protocol.Parameters) {
		all = append(all, running(name, p))
		p.Detector = detector.Settings{Rule: detector.Phi, Threshold: detector.DefaultThreshold}
		if p.Validate() == nil { // a protocol with slots has a rule of its own
			all = append(all, running(name+"+phi", p))
		}
	}
	for _, name := range append(protocol.Choices(), "swim+2002", settings.Library) {
		p, _ := protocol.ByName(name)
		parameters := protocol.DefaultParameters(p)
		add(name, parameters)
		if p.Hearsay(false) && !p.Decides() { // else the rule of freshness makes no difference
			parameters.Freshness = protocol.Emission
			add(p.Name+"+emission", parameters)
		}
	}
	return append(all, foreign(Memberlist))
}

// foreign returns the contestant for another system. Its members decide by themselves, as those of SWIM do.
func foreign(name string) Contestant {
	swim, _ := protocol.ByName("swim")
	c := running(name, protocol.DefaultParameters(swim))
	c.Foreign, c.node = true, name
	return c
}

// Choose returns the contestants with these names. A threshold may follow phi, as in "brr+phi:1", and a speed
// may follow last, as in "memberlist:speed=2".
func Choose(names []string) ([]Contestant, error) {
	known := Contestants()
	var chosen []Contestant
	for i, name := range names {
		c, err := choose(name, known)
		if err != nil {
			return nil, err
		}
		if slices.Contains(names[:i], name) {
			return nil, settings.Wrongf("%s is named twice", name)
		}
		chosen = append(chosen, c)
	}
	return chosen, nil
}

func choose(name string, known []Contestant) (Contestant, error) {
	if contestant.Is(name) { // its own parameters may follow
		_, err := contestant.Find(name)
		if err != nil {
			return Contestant{}, settings.WrongUse{Err: err}
		}
		return foreign(name), nil
	}
	if plain, text, given := strings.Cut(name, ":speed="); given {
		return paced(plain, text, known)
	}
	if p, err := protocol.Parse(name); err == nil && p.Decides() { // its parameters may follow, as in classic:cleanup=3
		return running(name, protocol.DefaultParameters(p)), nil
	} else if err != nil && strings.Contains(name, "=") {
		return Contestant{}, settings.WrongUse{Err: err}
	}
	plain, number, given := strings.Cut(name, ":")
	at := slices.IndexFunc(known, func(c Contestant) bool { return c.Name == plain })
	if at < 0 {
		return Contestant{}, unknown(plain, known)
	}
	if !given {
		return known[at], nil
	}
	threshold, err := strconv.ParseFloat(number, 64)
	if err != nil {
		return Contestant{}, settings.Wrongf("%s: want a threshold after the colon, such as brr+phi:1", name)
	}
	p := known[at].Parameters
	if p.Detector, err = detector.Choose(p.Detector.Rule, &threshold); err != nil {
		return Contestant{}, settings.Wrongf("%s: %w", name, err)
	}
	return running(name, p), nil
}

// paced returns a contestant whose intervals are all divided by a speed.
func paced(name, speed string, known []Contestant) (Contestant, error) {
	c, err := choose(name, known)
	if err != nil {
		return c, err
	}
	c.Name = name + ":speed=" + speed
	if c.speed, err = strconv.ParseFloat(speed, 64); err != nil || !(c.speed >= 0.01 && c.speed <= 10) {
		return c, settings.Wrongf("%s: want a speed from 0.01 to 10, such as %s:speed=2", c.Name, name)
	}
	return c, nil
}

func unknown(name string, known []Contestant) error {
	first, options, _ := strings.Cut(name, "+")
	if p, ok := protocol.ByName(first); ok && options == detector.Phi {
		parameters := protocol.DefaultParameters(p)
		parameters.Detector = detector.Settings{Rule: detector.Phi, Threshold: detector.DefaultThreshold}
		if err := parameters.Validate(); err != nil {
			return settings.Wrongf("%s: %w", name, err)
		}
	}
	var names []string
	for _, c := range known {
		names = append(names, c.Name)
	}
	if nearest := config.Nearest(name, names); nearest != "" {
		return settings.Wrongf("unknown contestant %q, did you mean %q?", name, nearest)
	}
	return settings.Wrongf("unknown contestant %q, want some of %s", name, strings.Join(names, ", "))
}
