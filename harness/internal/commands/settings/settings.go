// Package settings turns what the user has set into checked values for a command of gossiprpc, or for a mage target:
//
//	flags > variables > config_files > defaults ──┐
//	                                              ├─ [Input.Plan] ─▶ [Values]
//	the script's cluster line ────────────────────┘
//
// Package harness/internal/plan decides between the two, and says which settings the cluster does not use.
//
// A setting is a field of [Values], and has the same meaning and range everywhere. Wrong values are refused with
// exit code 2. A variable that only resembles a setting gets a note, because it may belong to another program. The
// flags and defaults of each target are in harness/internal/support/targets.
package settings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/harness/scenario"
)

// WrongUse is an error for which mage exits with code 2.
type WrongUse struct{ Err error }

func (w WrongUse) Error() string { return w.Err.Error() }

// Unwrap returns the cause.
func (w WrongUse) Unwrap() error { return w.Err }

// ExitStatus returns the exit code. The program ends with it.
func (WrongUse) ExitStatus() int { return 2 }

// Wrongf returns a [WrongUse] with a formatted message.
func Wrongf(format string, args ...any) error { return WrongUse{fmt.Errorf(format, args...)} }

// Input is what the user has given to a command.
type Input struct {
	Script []byte // the script that the command runs; optional
	Row    Row    // optional

	typed map[string]rawValue // by the names of the variables
}

// From returns the variables of an environment in the form of os.Environ. An empty variable counts as not set.
// Pairs such as "--speed=5" count as flags.
func From(environ []string) Input {
	in := Input{typed: map[string]rawValue{}}
	for _, pair := range environ {
		as, text, _ := strings.Cut(pair, "=")
		if e := (rawValue{as: as, text: text}); e.isFlag() || text != "" && !in.typed[as].isFlag() {
			in.typed[variableOf(as)] = e
		}
	}
	return in
}

// With returns the input with another value of a setting. as is its flag or its variable: "--nodes" or "NODES".
func (in Input) With(as, text string) Input {
	typed := map[string]rawValue{}
	maps.Copy(typed, in.typed)
	typed[variableOf(as)], in.typed = rawValue{as: as, text: text}, typed
	return in
}

// flagsOnly reports whether the input has the flag --flags-only, which turns off the other sources of settings.
func (in Input) flagsOnly() bool { return in.typed["FLAGS_ONLY"].isFlag() }

// Plan resolves the settings of a target.
func (in Input) Plan(target string) (Values, error) {
	t := targetNamed(target)
	if in.flagsOnly() {
		in.typed = maps.Clone(in.typed)
		maps.DeleteFunc(in.typed, func(name string, e rawValue) bool {
			return !e.isFlag() && !slices.Contains(strings.Fields(t.Variables), name) // those have no flag
		})
	}
	if t.Script != "" {
		var err error
		if in.Script, err = scenario.Scenarios.ReadFile("scenarios/" + t.Script + ".txt"); err != nil {
			return Values{}, err
		}
	}
	s := script{Script: syntax.Parse(in.Script), text: in.Script, row: in.Row}
	s.possible = s.Assume(syntax.FactsOn(strings.Fields(in.typed["BACKEND"].text)...))
	v, err := in.resolve(t, s)
	if err != nil || in.Script == nil {
		return v, err
	}
	// The default backend depends on the cluster line, and which lines run may depend on the backend.
	before := len(s.possible.Lines)
	s.possible = s.Assume(syntax.FactsOn(strings.Fields(cmp.Or(v.Backend, "docker local"))...))
	if v.cluster != nil && len(s.possible.Lines) == before {
		return v, nil
	}
	return in.resolve(t, s)
}

// resolve reads each setting of a target, and combines the settings with the script.
func (in Input) resolve(t target, script script) (Values, error) {
	all := allFields{typed: map[string]rawValue{}, overruled: Reasons{}, target: t, script: script, flagsOnly: in.flagsOnly()}
	for _, name := range slices.Sorted(maps.Keys(in.typed)) {
		if known := meant(name); known != "" { // the value may be another program's secret, so the note leaves it out
			all.warnings = append(all.warnings, fmt.Sprintf("%s is not a setting, did you mean %s? (%s lists them all)",
				name, known, commandhint.Command("demo --help", "settings")))
		}
	}
	for _, s := range allSettings() {
		name, e := s.variable(), in.typed[s.variable()]
		if axis := in.Row.Axes[s.flag]; axis != "" && e.as != "" {
			all.typed[e.String()], all.overruled[e.String()], e = e, "--vary "+axis+" replaces it", rawValue{}
		}
		if value := in.Row.Values[s.flag]; value != "" {
			e = rawValue{as: "--" + s.flag, text: value}
		}
		if t.isForeign(s, e) {
			if t.reads(name) && t.Uses(name) { // it may be a slip
				all.warnings = append(all.warnings, fmt.Sprintf("%s is ignored: want %s", e, t.allowed(s)))
			}
			e = rawValue{}
		}
		if e.as != "" && !e.isFlag() && t.declared && !t.Uses(name) {
			all.noteUndeclared(e)
		}
		if !e.isFlag() && !t.reads(name) {
			continue
		}
		all.typed[name] = e
		if e.as == "" {
			e.text = t.defaultOf(s)
		}
		if e != (rawValue{}) && !s.read(&all, e.text) {
			return Values{}, all.refuse(name, "")
		}
	}
	err := all.complete()
	return all.Values, err
}

// Command runs a target with its resolved settings.
type Command func(ctx context.Context, out io.Writer, v Values) error

// Run runs a command with the settings of a target. It first removes the previous junit.xml, and prints a note for
// each variable that the user has set and that the target does not use.
func (in Input) Run(ctx context.Context, out io.Writer, target string, do Command) error {
	v, err := in.Plan(target)
	if errReport := targets.RemoveReport(target, in.typed["RUNS"].text); errReport != nil {
		err = errors.Join(err, WrongUse{errReport})
	}
	if err != nil {
		return err
	}
	notes := out
	if v.target.JSON {
		notes = os.Stderr
	}
	v.flushWarnings(notes)
	return do(ctx, out, v)
}
