package chaos

import (
	"slices"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
)

// Detector chooses what a search tests. Each detector is held to its own promises:
//
//	gossip with a monitor        the monitor finds each death, and declares no running node dead without an excuse
//	voting nodes, the library    so does each healthy node, while more than half of the nodes are healthy
//	SWIM and other detectors     each healthy node finds each death; false verdicts are counted, and must end
type Detector struct {
	Protocol  string            // empty: the gossip protocols that go with Suspicion
	Suspicion detector.Settings // of gossip protocols
	Judges    harness.Judges    // of gossip protocols
}

// Protocols returns the protocols that the detector stands for.
func (d Detector) Protocols() []string {
	if d.Protocol != "" {
		return []string{d.Protocol}
	}
	return slices.DeleteFunc(protocol.Names(), func(name string) bool {
		return Detector{Protocol: name, Suspicion: d.Suspicion}.Validate() != nil
	})
}

// Validate returns an error if the protocol does not go with the other fields.
func (d Detector) Validate() error {
	if d.Protocol == "" {
		return d.Suspicion.Validate()
	}
	_, err := d.Apply(Setup{Protocol: d.Protocol, Timing: protocol.DefaultTiming()}).Parameters()
	return err
}

// Apply returns the setup with the detector's rule of suspicion and its judges.
func (d Detector) Apply(s Setup) Setup {
	c := harness.ClusterSpec{Judges: d.Judges}
	c.Protocol, _ = catalog.ByName(s.Protocol)
	s.Detector, s.Agree, s.Alone = d.Suspicion, c.Agree(), c.Alone() && c.Agree()
	return s
}

// Parameters returns the parameters of a cluster, or an error if they are invalid.
func (s Setup) Parameters() (catalog.Parameters, error) {
	spec, err := catalog.Parse(s.Protocol)
	p := catalog.Parameters{
		Protocol: spec, Timing: s.Timing, Aligned: s.Aligned, Freshness: s.Freshness, Detector: s.Detector,
		Quorum: s.Quorum,
	}
	if err == nil {
		err = p.CheckAgree(s.Agree)
	}
	if err == nil {
		err = p.Validate()
	}
	return p, err
}
