// Package compare measures failure detectors under the same faults: the protocols of this project, SWIM,
// and hashicorp/memberlist. Protocols and SWIM run in virtual time. Runs with the same seed have the same
// slow nodes and lose the same node, so that small differences show.
package compare

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/internal/config"
)

// Memberlist is the name of the contestant that runs in real time only.
const Memberlist = settings.Memberlist

// Contestant is a failure detector to compare.
type Contestant struct {
	Name string // as the user names it, such as "brr+emission"
	protocol.Parameters
	// simulate plays a trial in virtual time. If it is nil, the usual simulation does.
	simulate func(context.Context, measure.Trial) (history.History, error)
}

// pinging returns a contestant that runs a kind of SWIM.
func pinging(name string) Contestant {
	swim, _ := protocol.ByName("swim")
	return Contestant{Name: name, Parameters: protocol.DefaultParameters(swim)}
}

// Contestants returns all contestants.
func Contestants() []Contestant {
	var all []Contestant
	add := func(name string, p protocol.Parameters) {
		all = append(all, Contestant{Name: name, Parameters: p})
		p.Detector = detector.Settings{Rule: detector.Phi, Threshold: detector.DefaultThreshold}
		if p.Validate() == nil { // a protocol with slots has a rule of its own
			all = append(all, Contestant{Name: name + "+phi", Parameters: p})
		}
	}
	for _, p := range protocol.All() {
		parameters := protocol.DefaultParameters(p)
		add(p.Name, parameters)
		if p.Hearsay(false) { // else the rule of freshness makes no difference
			parameters.Freshness = protocol.Emission
			add(p.Name+"+emission", parameters)
		}
	}
	return append(all, swimming("swim", true), swimming("swim+2002", false), pinging(Memberlist))
}

// Choose returns the contestants with these names. A threshold may follow phi, as in "brr+phi:1".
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
	return Contestant{Name: name, Parameters: p}, nil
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
