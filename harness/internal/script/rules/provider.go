package rules

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/internal/gossip"
)

// Provider checks one process of the provider, from its start to its end.
type Provider struct {
	run        *Checker
	registered []gossip.Address
	places     map[string]int // in registered, by the address in lower case
}

// mostListed is the size from which the provider replaces names on its list.
const mostListed = 1 << 14

// Provider begins the check of a provider's process.
func (c *Checker) Provider() *Provider {
	c.tallies[memberList].applied = true
	return &Provider{run: c, places: map[string]int{}}
}

// Register notes that a node has registered. A node that registers again keeps its place, whatever its letter case.
func (p *Provider) Register(a gossip.Address) {
	key := strings.ToLower(string(a))
	if place, known := p.places[key]; known {
		p.registered[place] = a
		return
	}
	p.places[key], p.registered = len(p.registered), append(p.registered, a)
}

// List checks that a list which the provider hands out has exactly the nodes that have registered, in their order.
func (p *Provider) List(at time.Duration, list []gossip.Address) {
	if len(p.registered) <= mostListed {
		p.run.tallies[memberList].note(at, 1, p.checkList(list))
	}
}

func (p *Provider) checkList(list []gossip.Address) error {
	same := 0
	for same < min(len(list), len(p.registered)) && list[same] == p.registered[same] {
		same++
	}
	switch {
	case same < len(p.registered) && !slices.Contains(list, p.registered[same]):
		return fmt.Errorf("the provider left %s out of its list, although that node had registered",
			p.run.name(p.registered[same]))
	case same == len(list):
		return nil
	case !slices.Contains(p.registered[same:], list[same]):
		return fmt.Errorf("the provider listed %s more often than it should: once if it has registered, and else never",
			p.run.name(list[same]))
	}
	return fmt.Errorf("the provider listed %s in place %d, but %s had registered before it",
		p.run.name(list[same]), same+1, p.run.name(p.registered[same]))
}
