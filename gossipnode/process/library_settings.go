package process

import (
	"fmt"
	"time"

	"gossiprpc/gossipnode/protocol"
)

// Resolved returns the settings with which the node runs: see [protocol.Config.Resolved].
func (c Config) Resolved() Config {
	if spec, _ := protocol.ByName(c.Protocol); spec.Style() == protocol.Library {
		p := protocol.Parameters{Protocol: spec, Timing: c.Timing, Stall: c.Stall, Outage: c.Outage}
		r := protocol.Config{Parameters: p, Recover: c.Recover}.Resolved()
		c.Protocol, c.Agree, c.Quiet = r.Protocol.Name, r.Agree, r.Quiet
		c.Stall, c.Outage, c.Recover = r.Stall, r.Outage, r.Recover
	}
	return c
}

// detectorName returns the name by which users choose the node's detector. [Config.Resolved] has replaced that of the
// library by the name of its gossip schedule.
func (p *Machine) detectorName() string {
	if p.config.Quiet {
		return "library"
	}
	return p.node.Protocol().Name
}

// validateWaits checks Stall, Outage and Recover.
func (c Config) validateWaits() error {
	if c.Recover < 0 || c.Recover > 24*time.Hour {
		return fmt.Errorf("recover %v: want 0s to 24h", c.Recover)
	}
	return protocol.Parameters{Timing: c.Timing, Stall: c.Stall, Outage: c.Outage}.CheckTimeouts()
}
