// Package detector holds the rules by which a node suspects silent peers. Each rule says how long a
// peer may be silent: [Timeout] the same time for all, and [Phi] a time learnt from earlier news.
package detector

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"gossiprpc/internal/gossip"
)

// The names of the rules.
const (
	Timeout = "timeout"
	Phi     = "phi"
)

// Names returns the names of all rules, the default first.
func Names() []string { return []string{Timeout, Phi} }

// Settings choose a rule. The zero value is the timeout.
type Settings struct {
	Rule      string  `json:"rule,omitempty"`      // empty: [Timeout]
	Threshold float64 `json:"threshold,omitempty"` // of [Phi] only
}

// Choose returns the settings for a rule. A nil threshold stands for the default.
func Choose(rule string, threshold *float64) (Settings, error) {
	s := Settings{Rule: strings.ToLower(rule)}
	if s.Rule == Timeout {
		s.Rule = ""
	}
	switch {
	case threshold != nil && s.Rule != Phi:
		return s, fmt.Errorf("phi threshold %g: only the detector phi has one", *threshold)
	case threshold != nil:
		s.Threshold = *threshold
	case s.Rule == Phi:
		s.Threshold = DefaultThreshold
	}
	return s, s.Validate()
}

// Detector is the state of a rule at one node.
type Detector interface {
	// Heard records how long the peer had been silent when the latest news of it came.
	Heard(peer gossip.Address, silence time.Duration)
	// Patience returns how long the peer may be silent before it is suspected.
	Patience(peer gossip.Address) time.Duration
	// Least returns a lower bound of the patience with any peer.
	Least() time.Duration
	// Forget drops what was learnt about the peer.
	Forget(peer gossip.Address)
}

// New returns the detector of a node with the given T_fail.
func (s Settings) New(fail time.Duration) Detector {
	if s.Rule == Phi {
		return newPhi(s.Threshold, fail)
	}
	return timeout(fail)
}

// Validate returns an error for an unknown rule, and for a threshold out of range.
func (s Settings) Validate() error {
	switch s.Rule {
	case "", Timeout:
		return nil
	case Phi:
		if !(s.Threshold >= LeastThreshold && s.Threshold <= MostThreshold) {
			return fmt.Errorf("phi threshold %g: want %g to %g", s.Threshold, LeastThreshold, MostThreshold)
		}
		return nil
	}
	return fmt.Errorf("detector %q: want %s", s.Rule, strings.Join(Names(), " or "))
}

// Longest returns the longest silence that the rule allows, whatever it has learnt.
func (s Settings) Longest(fail time.Duration) time.Duration {
	if s.Rule == Phi {
		return longest * fail
	}
	return fail
}

// Flags returns the flags that pass the rule to a node. The timeout needs none.
func (s Settings) Flags() []string {
	if s.Rule != Phi {
		return nil
	}
	return []string{"--detector", Phi, "--phi-threshold", strconv.FormatFloat(s.Threshold, 'g', -1, 64)}
}

// String returns "timeout", or "phi" and its threshold.
func (s Settings) String() string {
	if s.Rule == Phi {
		return fmt.Sprintf("%s %g", Phi, s.Threshold)
	}
	return Timeout
}

// timeout is the original's rule: every peer may be silent for T_fail.
type timeout time.Duration

func (timeout) Heard(gossip.Address, time.Duration) {}

func (t timeout) Patience(gossip.Address) time.Duration { return time.Duration(t) }

func (t timeout) Least() time.Duration { return time.Duration(t) }

func (timeout) Forget(gossip.Address) {}
