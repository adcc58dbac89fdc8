// Package rerun writes the command line that repeats a run.
package rerun

import (
	"maps"
	"os"
	"slices"
	"strings"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/mage"
)

// Settings has the values of settings by the names of their variables.
type Settings map[string]string

// Given returns the settings that the user has set and that matter to a single run: those among the target's flags,
// and the named ones.
func Given(v settings.Values, more ...string) Settings {
	s := effective(v, func(name string) bool { return v.Given(name) && name != "TOGETHER" })
	for _, name := range more {
		if v.Given(name) {
			_, s[name], _ = strings.Cut(v.Typed(name), "=")
		}
	}
	return s
}

// effective returns those settings that have an effect, and for which keep returns true.
func effective(v settings.Values, keep func(name string) bool) Settings {
	s := v.Effective()
	maps.DeleteFunc(s, func(name, _ string) bool { return !keep(name) })
	return s
}

// ForScript returns the settings without those that "scenario" would refuse, because they have no effect on a script.
// They may have had one on other scripts of the same command.
func (s Settings) ForScript(script []byte) Settings {
	in := settings.Input{Script: script}
	for name, value := range s {
		in = in.With(flag(name), value)
	}
	v, err := in.Plan("scenario:run")
	if err != nil {
		return s // the command reports the mistake
	}
	used, unused := maps.Clone(s), v.Unused()
	maps.DeleteFunc(used, func(name, _ string) bool { return unused[name] != "" })
	return used
}

// flag returns the flag for the name of a variable.
func flag(name string) string { return "--" + strings.ToLower(strings.ReplaceAll(name, "_", "-")) }

// Mage returns the command line of a mage target, with the settings as variables.
func (s Settings) Mage(target string) string {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(s)) {
		words = append(words, name+"="+commandhint.Path(s[name]))
	}
	return strings.Join(append(words, "go tool mage", target), " ")
}

// Command returns the command line of this program, with the settings as flags. If mage has started the program, it
// returns that of the target.
func (s Settings) Command(arguments, target string) string {
	if os.Getenv(mage.Mage) != "" {
		return s.Mage(target)
	}
	return s.withFlags(arguments)
}

func (s Settings) withFlags(arguments string) string {
	words := []string{commandhint.Program(), arguments}
	for _, name := range slices.Sorted(maps.Keys(s)) {
		words = append(words, flag(name)+"="+commandhint.Path(s[name]))
	}
	return strings.Join(words, " ")
}
