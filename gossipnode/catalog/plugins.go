package catalog

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"sync"

	"gossiprpc/gossipnode/door"
	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/panics"
)

// added holds the plug-in detectors: two built-in ones, and those registered with [Add].
var added = struct {
	sync.RWMutex
	specs []protocol.Spec
}{specs: []protocol.Spec{specOf(&textbook.AllToAll), specOf(&textbook.Classic)}}

// Add registers a failure detector, so that [ByName] finds it. Call it before the first node starts.
func Add(k door.Kind) error {
	if err := k.Validate(); err != nil {
		return fmt.Errorf("detector: %w", err)
	}
	added.Lock()
	defer added.Unlock()
	s := specOf(&k)
	for _, other := range slices.Concat(builtIn(), []protocol.Spec{barePinging, library}, added.specs) {
		if other.Name == s.Name {
			return fmt.Errorf("detector %s: the protocol %s has this name; want another name", s.Name, other.Name)
		}
		if other.Number == s.Number {
			return fmt.Errorf("detector %s: the protocol %s has the same wire number %d, which is a hash of the name; "+
				"want another name", s.Name, other.Name, s.Number)
		}
	}
	added.specs = append(added.specs, s)
	return nil
}

// specOf returns the Spec for a plug-in detector. Its wire number is a hash of its name, so that programs with
// different plug-ins do not mistake one for another.
func specOf(k *door.Kind) protocol.Spec {
	return protocol.Spec{
		Number: gossip.ProtocolNumber(1000 + crc32.ChecksumIEEE([]byte(k.Name))%999_000), Name: k.Name,
		Title: cmp.Or(k.Title, k.Name), Hearsay: noHearsay, Other: other{Guest, k, k.Parameters},
		Sends: cmp.Or(k.Sends, "runs "+k.Name), Suspects: cmp.Or(k.Suspects, "when "+k.Name+" says so"),
	}
}

// Family returns the protocol's name without parameters.
func Family(s protocol.Spec) string {
	name, _, _ := strings.Cut(s.Name, ":")
	return name
}

// Changed returns the parameters that differ from their defaults, as [With] takes them.
func Changed(s protocol.Spec) []string { return strings.Split(s.Name, ":")[1:] }

// Values returns the value of each parameter. Only plug-in detectors have any.
func Values(s protocol.Spec) map[string]any { return maps.Clone(otherOf(s).values) }

// Kind returns the plug-in detector that a protocol runs, or nil.
func Kind(s protocol.Spec) *door.Kind { return otherOf(s).kind }

// With returns the protocol with other parameters, each given as NAME=VALUE. They become part of its name.
func With(s protocol.Spec, changes ...string) (protocol.Spec, error) {
	if len(changes) == 0 {
		return s, nil
	}
	kind, values := Kind(s), Values(s)
	if kind == nil {
		return protocol.Spec{}, fmt.Errorf("%s has no parameters", s.Name)
	}
	for _, change := range changes {
		name, text, _ := strings.Cut(change, "=")
		name = strings.ToLower(name)
		value, err := kind.Parse(name, text)
		if err != nil {
			return protocol.Spec{}, err
		}
		values[name] = value
	}
	s.Name, s.Other = kind.Name, other{Guest, kind, values}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if values[name] != kind.Parameters[name] {
			s.Name += fmt.Sprintf(":%s=%v", name, values[name])
		}
	}
	return s, nil
}

// Settings returns the intervals and parameters in the form that a plug-in detector receives.
func (p Parameters) Settings() door.Settings {
	t := p.Timing
	return door.Settings{Heartbeat: t.Heartbeat, Gossip: t.Gossip, Fail: t.Fail, Parameters: otherOf(p.Protocol).values}
}

// checkKind lets a plug-in detector validate its settings. It also calls the detector's Bound once, so that a panic
// there becomes an error now.
func (p Parameters) checkKind() error {
	k := Kind(p.Protocol)
	if k == nil {
		return nil
	}
	var refusal error
	err := panics.Catch(func() {
		if k.Check != nil {
			refusal = k.Check(p.Settings())
		}
		if refusal == nil {
			p.bounds(2)
		}
	})
	if err = cmp.Or(err, refusal); err != nil {
		return fmt.Errorf("detector %s: %w", k.Name, err)
	}
	return nil
}
