package scenario

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
)

// checkFaults returns an error if a script would inject a fault that the backend does not have. Such a run would end
// at that line, perhaps minutes after its start.
func (o Options) checkFaults(ctx context.Context, file string, script syntax.Script, text []byte) error {
	if _, limited := o.Backend.(harness.Limited); !limited || o.Holds("sim") {
		return nil
	}
	mayLack := func(c syntax.Command) bool { return c.Has(syntax.SimOnly | syntax.DisturbsNetwork) }
	if !script.Uses(mayLack) && !o.Power {
		return nil
	}
	rehearsal, _ := Rehearse(ctx, o, file, text) // the run itself reports other mistakes
	for _, text := range rehearsal.Lines {
		words := strings.Split(text, " ")
		if why := o.lacks(line{words[0], words[1:]}); why != "" {
			return scriptError{fmt.Errorf("%s: %s: %w (%s); %s", file, text, harness.ErrUnsupported, o.Backend.Name(), why)}
		}
	}
	return nil
}

// lacks says why the backend cannot run a line, or returns "".
func (o Options) lacks(l line) string {
	switch c := syntax.Lookup(l.name); {
	case c.Has(syntax.SimOnly):
		return "only the backend sim can do it"
	case c.Has(syntax.NeedsBackend) && !harness.Can(o.Backend, string(c.Verb)):
		return o.missing("the backends sim and docker can do it, and so can local on Linux with this project's nodes")
	case o.cutsPower(l) && o.Holds("docker") && !o.Holds("unplug"):
		return "a loss of power would look like a hung process: " + o.missing("containers drop packets only with nftables")
	}
	return ""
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
