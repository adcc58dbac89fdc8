package program

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/command"
	"gossiprpc/internal/gossip"
)

// defaultMonitor is the monitor's name in the original.
const defaultMonitor = "monitor-node:8000"

// monitor returns the monitor's address. It is empty if the node has none.
func (s settings) monitor() (gossip.Address, error) {
	if s.Monitor == "" && s.Protocol != "" {
		return "", nil
	}
	monitor, err := command.ServerAddress(cmp.Or(s.Monitor, defaultMonitor))
	if err != nil {
		return "", fmt.Errorf("--monitor: %w", err)
	}
	return monitor, nil
}

// seeds returns the nodes of --seeds, and checks --protocol.
func (s settings) seeds() ([]gossip.Address, error) {
	if s.Protocol == "" {
		if len(s.Seeds) > 0 {
			return nil, errors.New("--seeds needs --protocol: without it a provider names the other nodes")
		}
		return nil, nil
	}
	name, _, _ := strings.Cut(s.Protocol, ":")
	if _, known := catalog.ByName(name); !known {
		return nil, fmt.Errorf("--protocol %q: want %s, library", s.Protocol, strings.Join(catalog.Choices(), ", "))
	}
	if _, err := catalog.Parse(s.Protocol); err != nil {
		return nil, fmt.Errorf("--protocol: %w", err)
	}
	var seeds []gossip.Address
	for _, text := range s.Seeds {
		if text = strings.TrimSpace(text); text == "" {
			continue // a comma at the end
		}
		if strings.ContainsAny(text, " \t\n;") {
			return nil, fmt.Errorf("--seeds %q: want commas between the seeds, as in a:5000,b:5000", text)
		}
		if !strings.Contains(text, ":") || strings.HasSuffix(text, "]") {
			text = fmt.Sprintf("%s:%d", text, gossip.DefaultPort)
		}
		seed, err := command.ServerAddress(text)
		if err != nil {
			return nil, fmt.Errorf("--seeds: %w", err)
		}
		seeds = append(seeds, seed.Canonical())
	}
	return seeds, nil
}

// firstOther returns the first seed that is not the node itself, or the node itself if there is
// none.
func firstOther(seeds []gossip.Address, self gossip.Address) gossip.Address {
	if i := slices.IndexFunc(seeds, func(a gossip.Address) bool { return a != self }); i >= 0 {
		return seeds[i]
	}
	return self
}
