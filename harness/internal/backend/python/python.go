// Package python starts clusters in which some processes are Python programs. Both PYTHON_NODES and interop:mixed use
// it.
//
// [Local] runs the stand-ins in the folder standins. They were written for this project, and imitate the original's
// wire format, rules and bugs. The subpackage original runs the original itself, in containers.
package python

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/usernode"
)

// StandIns is the name by which users choose the stand-ins instead of an image.
const StandIns = "local"

// ConsoleNode is the only Python node that has a console, because it gets a config file. It does not gossip until
// "connect" is typed.
const ConsoleNode = "node1"

// OriginalTiming returns the intervals in the original's utilities/Constants.py. They do not follow our defaults.
func OriginalTiming() protocol.Timing {
	return protocol.Timing{Heartbeat: time.Second, Gossip: 3 * time.Second, Fail: 10 * time.Second}
}

// Processes returns the names of a cluster's processes for which isPython is true.
func Processes(nodes int, isPython func(process string) bool) []string {
	all := []string{harness.Monitor, harness.Provider}
	for i := range nodes {
		all = append(all, "node"+strconv.Itoa(i+1))
	}
	return slices.DeleteFunc(all, func(name string) bool { return !isPython(name) })
}

// Nodes returns the names of the Python nodes for a value of MIX. They take the same places as a user's own nodes.
func Nodes(mix string, nodes int) ([]string, error) {
	places, err := usernode.New("python", mix)
	return Processes(nodes, func(name string) bool {
		number, notNode := strconv.Atoi(strings.TrimPrefix(name, "node"))
		return notNode == nil && places.Has(number, nodes)
	}), err
}

// Check returns why Python nodes cannot be part of a cluster, or nil. source is an image or [StandIns].
func Check(source string, s harness.ClusterSpec) error {
	usual := OriginalTiming()
	if source == StandIns && s.Speed > 0 {
		usual = usual.Scaled(s.Speed)
	}
	switch {
	case s.Key != "" || s.TLS:
		return errors.New("the original cannot authenticate or encrypt its calls, so it takes no key or certificate")
	case !slices.Contains([]string{"random", "rr", "brr", "scrr"}, s.Protocol.Name):
		return errors.New("the original has only the protocols random, rr, brr and scrr")
	case s.Alone():
		return errors.New("the original's nodes need a monitor")
	case s.Agree() || s.Detector.Rule == detector.Phi || s.Freshness == protocol.Emission:
		return errors.New("the original's only detector is a fixed timeout, without phi, emission or agree")
	case s.Timing != usual:
		return fmt.Errorf("the original's intervals are fixed: heartbeat %s, gossip %s and fail %s, not %s, %s and %s",
			usual.Heartbeat, usual.Gossip, usual.Fail, s.Timing.Heartbeat, s.Timing.Gossip, s.Timing.Fail)
	}
	return nil
}
