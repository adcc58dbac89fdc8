package scenario

import (
	"context"
	"fmt"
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
	lacks := func(c syntax.Command) bool {
		return c.Has(syntax.SimOnly) || c.Has(syntax.NeedsBackend) && !harness.Can(o.Backend, string(c.Verb))
	}
	if !script.Uses(lacks) {
		return nil
	}
	rehearsal, _ := Rehearse(ctx, o, file, text) // the run itself reports other mistakes
	for _, line := range rehearsal.Lines {
		name, _, _ := strings.Cut(line, " ")
		if !lacks(syntax.Lookup(name)) {
			continue
		}
		able := "the backends sim and docker can do it, and so can local on Linux with this project's nodes"
		if syntax.Lookup(name).Has(syntax.SimOnly) {
			able = "only the backend sim can do it"
		} else if b, ok := o.Backend.(interface{ Missing() error }); ok {
			able = fmt.Sprint(b.Missing())
		}
		return scriptError{fmt.Errorf("%s: %s: %w (%s); %s", file, line, harness.ErrUnsupported, o.Backend.Name(), able)}
	}
	return nil
}

// scriptError is an [ErrScript] with a text of its own.
type scriptError struct{ error }

func (e scriptError) Unwrap() []error { return []error{e.error, ErrScript} }
