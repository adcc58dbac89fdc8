package process

import (
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// reportedSettings holds what the monitor has been told about the node's settings. The node sends its
// settings after registering, when they change, and once in T_fail, because the monitor may have
// been restarted without the node noticing.
type reportedSettings struct {
	// told holds the settings that were sent last.
	told machine.Settings
	// againAt is when to send the settings again, even if they have not changed.
	againAt time.Time
	// sent is set if the current flush has already sent the settings.
	sent bool
	// rival is the ID of another process with this node's name, from the monitor's last answer.
	rival string
	// warned is the rival that the last logged warning was about.
	warned string
}

// settings returns the settings to report now.
func (p *Machine) settings() machine.Settings {
	t := p.config.Timing
	return machine.Settings{
		Node: p.config.Self, Protocol: gossip.ProtocolNumber(p.provider.number),
		Heartbeat: t.Heartbeat, Gossip: t.Gossip, Fail: t.Fail,
		Connected: p.connected(), Answered: p.answered,
		Process: p.config.Process, Rival: p.reports.settings.rival,
		Phi: p.config.Detector.Threshold,
	}
}

// connected reports whether the node has started to gossip. It may have done so without the command connect, because
// a peer's message also starts the rounds.
func (p *Machine) connected() bool {
	if p.node == nil || p.connect {
		return p.node != nil
	}
	_, gossips := p.node.NextRound()
	return gossips
}

// settingsDue reports whether the flush under way has to send the settings.
func (p *Machine) settingsDue() bool {
	s := &p.reports.settings
	if p.config.Process == "" || s.sent {
		return false
	}
	return p.settings() != s.told || !p.now.Before(s.againAt)
}

func (p *Machine) sendSettings() {
	s := &p.reports.settings
	s.told, s.againAt, s.sent = p.settings(), p.now.Add(p.config.Timing.Fail), true
	p.callMonitor(sendingSettings, s.told)
}

// suspectRival makes the node report its settings soon. Another process may be using the node's name, and the
// monitor's answer will tell.
//
// It does nothing once the node has warned about a rival. Two such processes keep receiving each other's versions,
// and would otherwise report all the time.
func (s *reportedSettings) suspectRival() {
	if s.warned == "" {
		s.againAt = time.Time{}
	}
}

// noteRival handles the monitor's answer to the settings. The answer says whether another process runs
// with the node's name.
func (p *Machine) noteRival(r machine.Rival) {
	s := &p.reports.settings
	s.rival = r.Process
	if !r.Runs || r.Process == s.warned {
		return
	}
	s.warned = r.Process
	const text = "another process uses this node's name: stop one of them, or give it another --advertise or --port"
	p.log(machine.Warn, text,
		field("node", p.config.Self), field("this", p.config.Process), field("other", r.Process))
}
