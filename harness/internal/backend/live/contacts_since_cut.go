package live

import (
	"slices"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire/statesfile"
)

// contactsSinceCut tracks which nodes have heard of each other since links were last cut.
type contactsSinceCut struct {
	before map[gossip.Address]gossip.DigestEntry // each node's heartbeat right after the cut; nil: not read yet
	since  map[gossip.Address]gossip.DigestEntry // each node's first later heartbeat
}

// HearAgain makes Joined wait until all running nodes have heard of each other again. It is called
// when links are cut, because newer heartbeats cannot pass the cut.
func (s *Servers) HearAgain() {
	s.renewal = &contactsSinceCut{since: map[gossip.Address]gossip.DigestEntry{}}
}

// look adds to missing the pairs of nodes that have not heard of each other since the cut. states
// is the monitor's states.json.
func (r *contactsSinceCut) look(states []byte, running []Node, missing map[string][]string) error {
	reported, err := statesfile.Digests(states)
	if err != nil {
		return err
	}
	first := r.before == nil
	if first {
		r.before = map[gossip.Address]gossip.DigestEntry{}
	}
	for _, n := range running {
		own, _ := reported[n.Address].Get(n.Address)
		if first {
			r.before[n.Address] = own
		}
		if _, ok := r.since[n.Address]; !ok && own != r.before[n.Address] {
			r.since[n.Address] = own
		}
	}
	for _, n := range running {
		if n.Joins > 0 {
			continue
		}
		for _, other := range running {
			news, ok := r.since[other.Address]
			has, _ := reported[n.Address].Get(other.Address)
			heard := ok && !news.NewerThan(has.Generation, has.Heartbeat)
			if !heard && other.Joins == 0 && !slices.Contains(missing[n.Name], other.Name) {
				missing[n.Name] = append(missing[n.Name], other.Name)
			}
		}
	}
	return nil
}
