// Package detectors turns the name of a failure detector into a [Detector], which says what runs, who judges, and what
// it can do. The lab reads all such names here: those of compare, of --protocol, and of a script's cluster line.
//
//	brr, swim, swim+2002, library     a protocol of this program
//	brr+emission+agree+phi:1          a gossip protocol with other rules
//	classic:cleanup=1                 a detector of package door, with a parameter
//	library:stall=3s:quorum=5         voting nodes, with a stall, an outage or a quorum
//	library:speed=2                   any of these, or memberlist, with all intervals divided by a speed
//	memberlist                        members of hashicorp/memberlist
//	redis:node-timeout=5s, ./mine     a contestant: another system, which a folder describes
package detectors

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/contestant"
)

// Program says what a node is.
type Program uint8

// The programs that can be the nodes of a cluster.
const (
	Ours       Program = iota // this project's node
	Command                   // a node that the user wrote; it speaks the original's protocol
	Memberlist                // a member of hashicorp/memberlist
	Folder                    // a member of a contestant
)

// Detector is a failure detector that the lab can run.
type Detector struct {
	// Parameters are those of the nodes, with the detector's own intervals. Other systems have those of SWIM,
	// from which the harness takes its time limits.
	catalog.Parameters
	Speed float64 // divides all intervals

	Runs   Program
	Source string                 // the command, or the name of the other system with its parameters; "" for Ours
	Folder *contestant.Contestant // if Runs is Folder

	Judges harness.Judges

	// Suffixes has the settings for which the name has a suffix, such as "detector" for +phi.
	Suffixes []string
	// Shortened is the name without the suffixes that [ParseWithout] has skipped, or "" if it has skipped none.
	Shortened string
}

// Alone reports whether there is no monitor, so that the nodes judge.
func (d Detector) Alone() bool { return d.Judges == harness.NodesAlone }

// Cluster returns the parameters and the judges of a cluster that runs the detector.
func (d Detector) Cluster() harness.ClusterSpec {
	return harness.ClusterSpec{Parameters: d.Parameters, Judges: d.Judges}
}

// Foreign reports whether the nodes are those of another system.
func (d Detector) Foreign() bool { return d.Runs == Memberlist || d.Runs == Folder }

// Gossips reports whether the nodes have gossip rounds. Only these take rules of freshness, suspicion and agreement.
func (d Detector) Gossips() bool { return !d.Protocol.Decides() }

// Relays reports whether relayed news counts as a sign of life. Otherwise the rule of freshness has no effect.
func (d Detector) Relays() bool {
	return d.Gossips() && (d.Protocol.Hearsay(false) || d.Detector.Rule == detector.Phi)
}

// OwnTiming reports whether the detector has other default intervals than the gossip protocols, or uses them
// differently.
func (d Detector) OwnTiming() bool {
	return !d.Gossips() && catalog.StyleOf(d.Protocol) != catalog.Guest
}

// Backends returns the backends that can run the nodes.
func (d Detector) Backends() []string {
	switch d.Runs {
	case Command:
		return []string{"local", "docker"}
	case Memberlist:
		return []string{"local", "docker", "kubernetes", "ssh"}
	case Folder:
		return []string{"docker"}
	}
	return []string{"sim", "local", "docker", "kubernetes", "ssh", "swarm", "compose"}
}

// Tunable returns the names of the parameters that may follow the detector's name.
func (d Detector) Tunable() []string {
	if d.Runs == Folder {
		return d.Folder.Names()
	}
	return slices.Sorted(maps.Keys(catalog.Values(d.Protocol)))
}

// Base returns the name without rules and speed. [Parse] accepts it.
func (d Detector) Base() string {
	if d.Foreign() {
		return d.Source
	}
	return d.Protocol.Name
}

// Label is like [Detector.Base], but leaves out the path to a folder. Runs and their folders have this name.
func (d Detector) Label() string { return filepath.Base(d.Base()) }

// Validate returns an error if the nodes cannot follow the rules.
func (d Detector) Validate() error {
	agree := d.Judges == harness.MonitorAndNodes
	switch {
	case d.Foreign() && (agree || d.Freshness == protocol.Emission || d.Detector.Rule == detector.Phi):
		return fmt.Errorf("members of %s reach verdicts of their own, so emission, phi and agree do not apply",
			d.Label())
	case d.Runs == Command && !d.Gossips():
		return fmt.Errorf("nodes of your own cannot run it, want one of %s", list(protocol.Names()))
	}
	d.Voting = catalog.Voting{} // only a cluster has the final intervals and the judge that it must suit
	return cmp.Or(d.CheckAgree(agree), d.Parameters.Validate())
}

// IgnoresGossip reports whether a cluster has no use for a gossip interval. alone is true if it has no monitor.
func IgnoresGossip(s protocol.Spec, alone bool) bool {
	return alone && catalog.StyleOf(s) == catalog.SWIM
}
