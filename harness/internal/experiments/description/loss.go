package description

import (
	"slices"
	"strings"
)

// Loss says on which links a point loses messages at random.
type Loss struct {
	Peers   bool // all links between nodes
	Servers bool // all links to and from the monitor and the provider
	Single  bool // the links from or to some processes
}

// LossColumn is the name of the CSV column with a [Loss].
const LossColumn = "lost_messages"

// String returns the cell of a CSV file.
func (l Loss) String() string {
	var parts []string
	switch {
	case l == Loss{}:
		return "none"
	case l.Peers && l.Servers:
		return "all"
	case l.Peers:
		parts = append(parts, "between nodes")
	case l.Servers:
		parts = append(parts, "to and from the monitor")
	}
	if l.Single {
		parts = append(parts, "from or to some processes")
	}
	return strings.Join(parts, " and ")
}

// aboutLoss says which messages are lost. The loss of single processes is a fault, which the script or the condition
// describes.
func (e Experiment) aboutLoss() string {
	monitor := slices.ContainsFunc(e.Points, func(p SettingCombination) bool { return p.Settings["judge"] == "monitor" })
	all := e.groups(func(p SettingCombination) string {
		switch l := p.Loss; {
		case !l.Peers && !l.Servers:
			return ""
		case l.Peers && l.Servers && monitor:
			return "all links, also those to and from the monitor"
		case l.Peers && l.Servers:
			return "all links"
		case l == Loss{Peers: true} && monitor:
			return "only the links between nodes, not those to and from the monitor"
		}
		return "the links " + p.Loss.String()
	})
	if len(all) == 1 {
		return "Where messages are lost, that affects " + all[0].value + "."
	}
	var sentences []string
	for _, g := range all {
		sentences = append(sentences, "With "+e.name(g)+", message loss affects "+g.value+".")
	}
	return Join(sentences...)
}
