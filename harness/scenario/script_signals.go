package scenario

import (
	"context"
	"fmt"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
)

// CheckSignals returns an error if a script would send a signal, such as for pause, and the backend cannot do that.
func (o Options) CheckSignals(file string, text []byte) error {
	if harness.Can(o.Backend, "pause") {
		return nil
	}
	rehearsal, _ := Rehearse(context.Background(), o, file, text) // the run itself reports other mistakes
	for _, line := range rehearsal.Lines {
		if command, _, _ := strings.Cut(line, " "); syntax.Lookup(command).Has(syntax.NeedsSignals) {
			return fmt.Errorf("%s: %s: %w: Windows has no signals, want the backend docker or sim",
				file, line, harness.ErrUnsupported)
		}
	}
	return nil
}
