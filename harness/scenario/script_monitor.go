package scenario

import (
	"errors"
	"fmt"
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/model/syntax"
)

// CheckMonitor returns an error for the first line that needs a monitor or a provider, if the cluster
// has none. Lines behind the condition [monitor] do not count, and none after "[!monitor] stop" or skip.
func (o Options) CheckMonitor(file string, text []byte) error {
	if o.Holds(harness.Monitor) {
		return nil
	}
	script, err := parse(file, text)
	if err != nil {
		return err
	}
	return o.checkMonitor(file, script)
}

func (o Options) checkMonitor(file string, script syntax.Script) error {
	if o.Holds(harness.Monitor) {
		return nil
	}
	facts := o.facts()
	delete(facts, syntax.Monitor) // keep the lines with this condition for the loop below
	for _, l := range script.Assume(facts).Lines {
		switch {
		case l.Has(syntax.Monitor):
			continue
		case l.Has("!"+syntax.Monitor) && slices.Contains(harmless, l.Command):
			return nil
		}
		if err := needsMonitor(l.Command, l.Args); err != nil {
			return placed(file, l, err)
		}
	}
	return nil
}

// needsMonitor returns an error if a line needs a monitor or a provider.
func needsMonitor(name string, args []string) error {
	_, lines, err := syntax.Unfold(name, args)
	for _, l := range lines {
		c, names := syntax.Lookup(l.Command, l.Args...), syntax.SplitNames(l.Args)
		named := slices.Contains(names, harness.Monitor) || slices.Contains(names, harness.Provider)
		if c.Has(syntax.NeedsMonitor) || c.Name != "" && named {
			err = errors.Join(err, fmt.Errorf("%s: this cluster has no monitor and no provider, only its nodes; want "+
				"words such as await dead NODE and expect alive NODE", line{l.Command, l.Args}))
		}
	}
	return err
}
