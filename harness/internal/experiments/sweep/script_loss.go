package sweep

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/experiments/description"
	"gossiprpc/harness/internal/script/syntax"
)

// lossShares has the fractions of messages that some links lose, in the order in which they apply during a run.
type lossShares []float64

// add notes that a fraction applies for some time.
func (s *lossShares) add(share float64) {
	if len(*s) == 0 || (*s)[len(*s)-1] != share {
		*s = append(*s, share)
	}
}

// mostShares is the number of fractions that a description lists.
const mostShares = 3

func (s lossShares) String() string {
	if len(s) > mostShares {
		return "up to " + description.Spaced(description.Percent(slices.Max(s)))
	}
	if len(s) == 1 {
		return description.Percent(s[0])
	}
	var all []string
	for _, share := range s {
		all = append(all, description.Spaced(description.Percent(share)))
	}
	return strings.Join(all, " then ")
}

// network is what the settings and the script together do to the messages of a point.
type network struct {
	peers, servers lossShares
	// single is true if the links from or to some processes lose messages.
	single bool
	// others has the lines that delay, duplicate or drop messages in any other way.
	others []string
}

// waiting has the commands during which time passes.
var waiting = []string{"await", "sleep", "calm", "converge", "rekey", "exec", "wait"}

// network follows the lines of the script. A loss counts only if time passes while it is set.
func (p *Point) network() (n network) {
	peers, servers := p.options.Loss, 0.0
	share := func(text string) float64 {
		value, _ := harness.ParseLoss(text) // the rehearsal has refused invalid ones
		return value
	}
	for _, line := range p.rehearsal.Lines {
		switch w := append(strings.Fields(line), "", "", "", ""); {
		case w[0] == "loss" && w[2] == "":
			peers = share(w[1])
		case w[0] == "network" && w[1] == "peers" && w[2] == "lose":
			peers = share(w[3])
		case w[0] == "network" && w[2] == "lose":
			servers = share(w[3])
		case w[0] == "heal":
			peers, servers = p.options.Loss, 0
		case w[0] == "loss" || w[0] == "network" || w[0] == "distance":
			n.single, n.others = n.single || w[0] == "loss" && share(w[1]) > 0, append(n.others, line)
		case slices.Contains(waiting, w[0]):
			n.peers.add(peers)
			n.servers.add(servers)
		}
	}
	if len(n.peers) == 0 { // the script never waits
		n.peers, n.servers = lossShares{peers}, lossShares{servers}
	}
	return n
}

// loss returns the links on which the point loses messages.
func (p *Point) loss() description.Loss {
	n := p.network()
	l := description.Loss{Peers: slices.Max(n.peers) > 0, Servers: slices.Max(n.servers) > 0, Single: n.single}
	if p.rehearsal.Cluster.Alone() { // there are no servers, so the line can only confirm that all links lose messages
		l.Servers = l.Servers && l.Peers
	}
	return l
}

// mostQuoted is the number of the script's lines that a description quotes.
const mostQuoted = 3

// aboutNetwork quotes the lines that change the network beyond what the settings say.
func (s *Sweep) aboutNetwork() string {
	var quoted []string
	for _, p := range s.Points {
		for _, line := range p.network().others {
			if line = strconv.Quote(line); !slices.Contains(quoted, line) && len(quoted) <= mostQuoted {
				quoted = append(quoted, line)
			}
		}
	}
	if len(quoted) > mostQuoted {
		quoted[mostQuoted] = "and more"
	}
	return when(len(quoted) > 0, "The script also changes the network: "+strings.Join(quoted, ", ")+".")
}

// death returns how the nodes of a point die, or "" if none does. The setting applies only to the command kill.
func (p *Point) death() (kind string) {
	for _, line := range p.rehearsal.Lines {
		command, names, _ := strings.Cut(strings.ToLower(line), " ")
		if !slices.Contains([]string{"kill", "unplug", "interrupt"}, command) {
			continue
		}
		for name := range strings.FieldsSeq(strings.ReplaceAll(names, ",", " ")) {
			if _, err := syntax.MachineNumber(name); err == nil || name == harness.Monitor || name == harness.Provider {
				continue
			}
			machine := strings.HasPrefix(name, syntax.MachineWord) && harness.Can(p.options.Backend, "unplug")
			power := command == "unplug" || command == "kill" && (p.options.Power || machine)
			this := cmp.Or(when(power, "power"), "crash")
			if kind = cmp.Or(kind, this); kind != this {
				return "both"
			}
		}
	}
	return kind
}

// aboutServers says how the monitor and the provider die, unless that is the usual way or an axis says it.
func (s *Sweep) aboutServers() string {
	killsServer := func(line string) bool {
		w := strings.Fields(strings.ReplaceAll(strings.ToLower(line), ",", " "))
		server := slices.Contains(w, harness.Monitor) || slices.Contains(w, harness.Provider)
		return server && w[0] == "kill"
	}
	unplugs := func(p *Point) bool { return p.options.Power && slices.ContainsFunc(p.rehearsal.Lines, killsServer) }
	return when(!s.sets("death") && slices.ContainsFunc(s.Points, unplugs), "A killed monitor or provider loses power.")
}

// lossApplies reports whether some time passes before the script replaces the setting LOSS.
func (p *Point) lossApplies() bool { return slices.Contains(p.network().peers, p.options.Loss) }
