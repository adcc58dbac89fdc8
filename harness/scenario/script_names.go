package scenario

import (
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/gossip"
)

// nodeNameTable translates between the names in a script, the cluster's processes, and their addresses.
type nodeNameTable struct {
	syntax.NameParser
	byAddress map[gossip.Address]string
	// wanted is the number of machines that the script has asked for, or 0.
	wanted int
}

func newNodeNameTable(c harness.Cluster, t *timeline.Timeline) *nodeNameTable {
	names := &nodeNameTable{State: t.State(), byAddress: map[gossip.Address]string{}}
	for _, node := range c.Nodes() {
		names.add(node, c.Address(node))
	}
	return names
}

func (t *nodeNameTable) add(node string, a gossip.Address) { t.byAddress[a] = node }

// named turns addresses into the script's names, in the order of the nodes.
func (t *nodeNameTable) named(addresses []gossip.Address) []string {
	names := make([]string, 0, len(addresses))
	for _, a := range addresses {
		names = append(names, t.nameOf(a))
	}
	slices.SortFunc(names, harness.CompareNames)
	return names
}

func (t *nodeNameTable) nameOf(a gossip.Address) string {
	if n, ok := t.byAddress[a]; ok {
		return n
	}
	return string(a)
}

// set returns the names of the nodes in the lists. It skips addresses that do not belong to this run.
func (t *nodeNameTable) set(lists ...[]gossip.Address) map[string]bool {
	size := 0
	for _, list := range lists {
		size += len(list)
	}
	all := make(map[string]bool, size)
	for _, list := range lists {
		for _, a := range list {
			if name, ours := t.byAddress[a]; ours {
				all[name] = true
			}
		}
	}
	return all
}

// withNames replaces the addresses in a text with the script's names.
func (t *nodeNameTable) withNames(text string) string {
	words := strings.Fields(text)
	for i, w := range words {
		words[i] = t.nameOf(gossip.Address(w))
	}
	return strings.Join(words, " ")
}
