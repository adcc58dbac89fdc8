package interop

import (
	"context"
	"errors"
	"fmt"
	"math/bits"
	"regexp"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/python"
)

// checkProvider checks that each Python node runs the protocol that the provider was started with. Under brr and scrr
// the node must also gossip along the provider's list. The cluster's start has shown that each node has registered.
//
// No node is killed. The verdict of a Python monitor on Python nodes depends on the order of their handshakes, which
// the provider does not control.
func (w *pythonMonitorDriver) checkProvider(ctx context.Context, protocol string) error {
	source, ok := w.cluster.(interface {
		Output(ctx context.Context, name string) (string, error)
	})
	if !ok {
		return errors.New("the backend does not show what the nodes print")
	}
	what, nodes, began := "all nodes to run "+protocol, w.cluster.Nodes(), w.cluster.Now()
	// A node has the whole list in its second cycle at the latest. The others allow for garbled lines, and for a busy
	// machine, on which a Python node's rounds take several times as long.
	limit := time.Duration(10*len(nodes)) * python.OriginalTiming().Scaled(w.options.Speed).Gossip
	err := w.session.Until(what, limit, func() (bool, string, error) {
		all := make([]nodeOutput, len(nodes))
		for i, name := range nodes {
			text, err := source.Output(ctx, name)
			if err != nil {
				return false, "", fmt.Errorf("read the output of %s: %w", name, err)
			}
			all[i] = nodeOutput{name, string(w.cluster.Address(name)), text}
		}
		wrong := deviation(protocol, all)
		return wrong == "", wrong, nil
	})
	if err == nil {
		w.cases = append(w.cases, Case{
			Name: "all nodes run " + protocol, Verdict: harness.Pass, Took: w.cluster.Now().Sub(began),
		})
	}
	return err
}

// nodeOutput is what a Python node has printed. Its threads print without a lock, so a line can be garbled.
type nodeOutput struct{ name, address, text string }

// targetLine matches the line with which a Python node begins a round. It prints none under random.
var targetLine = regexp.MustCompile(`(?:I'm gossiping to-->  |Initiate Handshake for: )([\w.-]+:\d+)`)

// targets returns the address that the node has called in each round.
func (o nodeOutput) targets() (addresses []string) {
	for _, match := range targetLine.FindAllStringSubmatch(o.text, -1) {
		addresses = append(addresses, match[1])
	}
	return addresses
}

// protocol returns the protocol that the node runs. A node that has got an unknown number runs no rounds. Only the
// output of its peers tells it from one that runs random.
func (o nodeOutput) protocol(all []nodeOutput) string {
	hasHeard := func(peer nodeOutput) bool { return strings.Contains(peer.text, "Gossip received from--> "+o.address) }
	switch {
	case strings.Contains(o.text, "Starting Binary Round Robin"):
		return "brr"
	case strings.Contains(o.text, "Starting Round Robin"):
		return "rr"
	case targetLine.MatchString(o.text):
		return "scrr"
	case slices.ContainsFunc(all, hasHeard):
		return "random"
	}
	return "no protocol"
}

// deviation describes the first node that does not run the protocol, or has not finished a cycle along the list. It
// returns "" if there is none. The nodes are in the order in which they have registered.
func deviation(protocol string, all []nodeOutput) string {
	for i, node := range all {
		if runs := node.protocol(all); runs != protocol {
			return node.name + " runs " + runs
		}
		var cycle []string
		for _, offset := range cycleOffsets(protocol, len(all)) {
			cycle = append(cycle, all[(i+offset)%len(all)].address)
		}
		if called := node.targets(); !containsRun(called, cycle) {
			return fmt.Sprintf("%s does not follow the list: it has last called %v, want %v", node.name,
				called[max(0, len(called)-len(cycle)):], cycle)
		}
	}
	return ""
}

// cycleOffsets returns how many places ahead in the provider's list a Python node's targets are, in one cycle of
// rounds. It returns nil for a protocol that does not use the list.
func cycleOffsets(protocol string, nodes int) (offsets []int) {
	switch protocol {
	case "brr":
		for round := range bits.Len(uint(nodes)) + 1 { // floor(log2 n) + 2 rounds
			offsets = append(offsets, 1<<round)
		}
	case "scrr":
		for offset := 1; offset < nodes; offset++ {
			offsets = append(offsets, offset)
		}
	}
	return offsets
}

// containsRun reports whether the elements of run follow each other somewhere in all.
func containsRun(all, run []string) bool {
	for i := range len(all) - len(run) + 1 {
		if slices.Equal(all[i:i+len(run)], run) {
			return true
		}
	}
	return false
}
