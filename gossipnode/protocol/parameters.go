package protocol

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/gossipnode/detector"
)

// Parameters are the settings that all nodes of a cluster and its monitor share. They are read-only
// and may be shared between goroutines.
type Parameters struct {
	// Protocol is required: see [ByName].
	Protocol Spec
	// Timing is required: see [DefaultTiming].
	Timing Timing
	// Aligned makes rounds follow the wall clock, so that all nodes are in the same round. If it is false, each node
	// counts rounds from its own start, and a heartbeat may take twice as long to spread.
	Aligned bool
	// Freshness selects whether a relayed heartbeat counts from its arrival or from when it was sent. Zero means
	// [Arrival].
	Freshness Freshness
	// Detector decides how long a peer may be silent before it is suspected. Zero means the fixed timeout T_fail.
	Detector detector.Settings
}

// DefaultParameters returns the default intervals, with aligned rounds and the freshness [Arrival].
func DefaultParameters(s Spec) Parameters {
	return Parameters{Protocol: s, Timing: DefaultTiming(), Aligned: true}
}

// Validate returns an error for the first invalid parameter.
func (p Parameters) Validate() error {
	if p.Protocol.Hearsay == nil {
		return errors.New("protocol: not set")
	}
	if int(p.Freshness) >= len(freshnessNames) {
		return fmt.Errorf("freshness %d: want 0 (arrival) or 1 (emission)", p.Freshness)
	}
	if p.Freshness == Emission && p.Protocol.Decides() {
		return fmt.Errorf("freshness emission: %s does not relay heartbeats, want arrival", p.Protocol.Name)
	}
	return cmp.Or(p.checkDetector(), p.Timing.Validate())
}

// checkDetector returns an error if the protocol cannot be combined with p.Detector. Phi does not work with protocols
// that have their own rule for suspicions, such as the sequence check.
func (p Parameters) checkDetector() error {
	own := ""
	switch {
	case p.Detector.Rule != detector.Phi:
	case p.Protocol.Slots:
		own = "by their slots"
	case p.Protocol.Decides():
		own = "by a rule of its own"
	}
	if own == "" {
		return p.Detector.Validate()
	}
	able := slices.DeleteFunc(All(), func(s Spec) bool { return s.Slots })
	return fmt.Errorf("detector phi: %s suspects nodes %s, want one of %s", p.Protocol.Name, own, strings.Join(names(able), ", "))
}

// rules returns the Spec that the node really runs. With phi, relayed heartbeats count as signs of life even under
// random gossip, as in Cassandra. A peer's direct messages are too rare for phi to learn from.
func (p Parameters) rules() Spec {
	s := p.Protocol
	if p.Detector.Rule == detector.Phi {
		s.Hearsay = always
	}
	return s
}
