package scenario

import (
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
)

// checkBackend returns an error if a backend cannot run a line in a cluster.
func (o Options) checkBackend(l line, spec harness.ClusterSpec) error {
	if why := o.lacks(l, spec); why != "" {
		return fmt.Errorf("%s: %w (%s); %s", l, harness.ErrUnsupported, o.Backend.Name(), why)
	}
	return nil
}

// lacks says why the backend cannot run a line, or returns "".
func (o Options) lacks(l line, spec harness.ClusterSpec) string {
	c, can := syntax.Lookup(l.name), func(command string) bool { return harness.Can(o.Backend, command) }
	switch {
	case c.Has(syntax.SimOnly) && !o.Holds("sim"):
		return "only the backend sim can do it"
	case c.Has(syntax.NeedsBackend) && !can(string(c.Verb)):
		return o.missing("the backends sim and docker can do it, and so can local on Linux with this project's nodes")
	case o.cutsPower(l) && o.Holds("docker") && !can("unplug"):
		return "a loss of power would look like a hung process: " + o.missing("containers drop packets only with nftables")
	case (c.Verb == timeline.Add || c.Verb == timeline.Rekey) && !can(l.name),
		undoing[l.name] == "restart" && l.namesMonitor() && !can(harness.EndOfMonitor),
		c.Verb == timeline.Restart && l.namesMonitor() && !can(harness.EndOfMonitor):
		return "the backends local and docker can do it"
	case l.losesSome() && len(l.args) > 1 && !can(harness.LossOfOne):
		return "single members lose packets only on the backend docker"
	case l.losesSome() && o.Holds("local") && (spec.TLS || spec.Key != ""):
		return "its proxy cannot find single messages in an encrypted stream; the backend docker loses packets"
	}
	return ""
}

func (l line) namesMonitor() bool { return slices.Contains(syntax.SplitNames(l.args), harness.Monitor) }

// losesSome reports whether a line makes links drop some of their messages, and not all or none.
func (l line) losesSome() bool {
	if l.name != "loss" {
		return false
	}
	share, err := harness.ParseLoss(l.args[0])
	return err == nil && 0 < share && share < 1 // the line itself reports a wrong share
}

// missing returns the backend's own reason for which it cannot drop packets, or else the usual one.
func (o Options) missing(usual string) string {
	if b, ok := o.Backend.(interface{ Missing() error }); ok {
		return fmt.Sprint(b.Missing())
	}
	return usual
}

// cutsPower reports whether a line takes a machine off the network.
func (o Options) cutsPower(l line) bool {
	isMachine := func(name string) bool { return strings.HasPrefix(name, syntax.MachineWord) }
	return l.name == "unplug" || l.name == "kill" && (o.Power || slices.ContainsFunc(syntax.SplitNames(l.args), isMachine))
}

// scriptError is an [ErrScript] with a text of its own.
type scriptError struct{ error }

func (e scriptError) Unwrap() []error { return []error{e.error, ErrScript} }
