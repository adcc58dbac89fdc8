package scenario

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/syntax"
)

// checkFaults returns an error if a script would inject a fault that the backend does not have. Such a run would end
// at that line, perhaps minutes after its start.
func (o Options) checkFaults(ctx context.Context, file string, script syntax.Script, text []byte) error {
	if _, limited := o.Backend.(harness.Limited); !limited || o.Holds("sim") {
		return nil
	}
	virtual := slices.Collect(maps.Keys(simCommands()))
	lacks := func(name string) bool {
		return slices.Contains(virtual, name) ||
			slices.Contains([]string{"partition", "cut", "loss"}, name) && !harness.Can(o.Backend, name)
	}
	if !slices.ContainsFunc(script.Lines, func(l syntax.Line) bool { return l.Command == "repeat" || lacks(l.Command) }) {
		return nil
	}
	played, _ := Rehearse(ctx, o, file, text) // the run itself reports other mistakes
	for _, line := range played.Lines {
		name, _, _ := strings.Cut(line, " ")
		if !lacks(name) {
			continue
		}
		able := "the backends sim and docker can do it, and so can local on Linux with this project's nodes"
		if slices.Contains(virtual, name) {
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
