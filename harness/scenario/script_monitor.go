package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/syntax"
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

// needsMonitor returns an error if a word needs a monitor or a provider.
func needsMonitor(name string, args []string) error {
	if name == "repeat" {
		_, lines, err := repeated(args)
		for _, line := range lines {
			err = errors.Join(err, needsMonitor(line[0], line[1:]))
		}
		return err
	}
	if _, ours := commandTable()[name]; !ours {
		return nil
	}
	result := name == "expect" && !slices.Contains([]string{"dead", "alive", "rules"}, args[0]) &&
		!strings.HasPrefix(args[0], "$") ||
		name == "await" && slices.Contains([]string{"results", "menu"}, args[0])
	named := slices.Contains(splitNames(args), harness.Monitor) || slices.Contains(splitNames(args), harness.Provider)
	if name == "menu" || result || named {
		return fmt.Errorf("%s: this cluster has no monitor and no provider, only its nodes; want words such as "+
			"await dead NODE and expect alive NODE", strings.Join(append([]string{name}, args...), " "))
	}
	return nil
}
