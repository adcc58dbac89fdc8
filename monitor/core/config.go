package core

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/monitor/testcase"
)

// Config holds the settings of a monitor. It can be stored as JSON. Start from [DefaultConfig].
type Config struct {
	// Protocol is the name of the cluster's protocol. If it is empty, the monitor asks the provider.
	Protocol string `json:"protocol,omitempty"`
	// Provider is the provider's address, or empty if there is no provider.
	Provider gossip.Address `json:"provider,omitempty"`
	// Timing holds the nodes' intervals. JSON has them in nanoseconds.
	Timing protocol.Timing `json:"timing"`
	// Aligned is set if the nodes' rounds follow the wall clock.
	Aligned bool `json:"aligned"`
	// Phi is the nodes' phi threshold, or 0 if they use a fixed timeout. The monitor uses it until the nodes
	// report their settings.
	Phi float64 `json:"phi,omitempty"`
	// Seed is the seed of the cluster's random sources, or nil if it is unknown.
	Seed *int64 `json:"seed,omitempty"`
	// Labels are copied to results.jsonl. They hold facts about the run that the monitor cannot know.
	Labels map[string]string `json:"labels,omitempty"`

	// Results is the path of results.txt. The file results.jsonl is written next to it.
	Results string `json:"results"`
	// Directory is where the command collect writes states.json and ip_mapping.json.
	Directory string `json:"directory"`
	// MaxNodes limits the number of nodes. The monitor refuses any further ones.
	MaxNodes int `json:"max_nodes"`
	// MaxEvents is the number of events that the event log keeps.
	MaxEvents int `json:"max_events"`
	// Debug makes the monitor also log each change of an observer's opinion.
	Debug bool `json:"debug,omitempty"`
	// Talk makes the monitor print which nodes fail and return, even when no test case is running.
	Talk bool `json:"talk,omitempty"`
	// UTCOffset is the time zone for times in texts and files, in seconds east of UTC.
	UTCOffset int `json:"utc_offset"`
}

// DefaultConfig returns a Config with the original's intervals and files.
func DefaultConfig() Config {
	return Config{
		Timing: protocol.DefaultTiming(), Aligned: true,
		Results: "results.txt", Directory: ".", MaxNodes: 4096, MaxEvents: 4096,
	}
}

// Validate returns an error that names the first wrong field, or nil.
func (c Config) Validate() error {
	if err := c.Timing.Validate(); err != nil {
		return err
	}
	if err := suspicion(c.Phi).Validate(); err != nil {
		return err
	}
	if _, ok := catalog.ByName(c.Protocol); !ok && c.Protocol != "" {
		return fmt.Errorf("protocol %q: want one of %s", c.Protocol, strings.Join(catalog.Choices(), ", "))
	}
	if c.Provider != "" {
		if _, err := gossip.ParseAddress(string(c.Provider)); err != nil {
			return fmt.Errorf("provider: %w", err)
		}
	}
	switch {
	case c.Results == "":
		return errors.New("results: want a path")
	case strings.HasSuffix(c.Results, recordsEnding):
		return fmt.Errorf("results %s: want another ending than %s, which the second file of results has", c.Results, recordsEnding)
	case c.MaxNodes < 1:
		return fmt.Errorf("max nodes: %d, want 1 or more", c.MaxNodes)
	case c.MaxEvents < 1:
		return fmt.Errorf("max events: %d, want 1 or more", c.MaxEvents)
	}
	return nil
}

func (c Config) zone() *time.Location {
	if c.UTCOffset == 0 {
		return time.UTC
	}
	return time.FixedZone("", c.UTCOffset)
}

// setup returns the settings that all test cases share.
func (c Config) setup() testcase.Setup {
	s := testcase.Setup{
		Heartbeat: c.Timing.Heartbeat, Gossip: c.Timing.Gossip, Fail: c.Timing.Fail,
		Aligned: c.Aligned, Seed: c.Seed, Labels: c.Labels, Bound: c.slowest,
	}
	if spec, ok := catalog.ByName(c.Protocol); ok {
		s.Protocol, s.Bound = spec.Name, c.bound(spec)
	}
	return s
}

// bound returns the detection bound of a cluster that runs the protocol s.
func (c Config) bound(s protocol.Spec) func(nodes, deaths int) time.Duration {
	return catalog.Parameters{Protocol: s, Timing: c.Timing, Aligned: c.Aligned, Detector: suspicion(c.Phi)}.DetectionBound
}

// slowest returns the longest detection bound of any protocol. It is used while the protocol
// is unknown.
func (c Config) slowest(nodes, deaths int) time.Duration {
	return slowest(catalog.Parameters{Timing: c.Timing, Aligned: c.Aligned, Detector: suspicion(c.Phi)}, nodes, deaths)
}

// slowest returns the longest detection bound of any protocol. It uses the parameters in p, except for p.Protocol.
func slowest(p catalog.Parameters, nodes, deaths int) time.Duration {
	var most time.Duration
	for _, p.Protocol = range protocol.All() {
		most = max(most, p.DetectionBound(nodes, deaths))
	}
	return most
}
