// Package settings reads the settings of the commands of gossiprpc and of the mage targets. They
// come from environment variables, from flags, and from the arguments that some targets take
// instead. A setting has the same meaning and range everywhere. Wrong values and misspelt names
// are refused with exit code 2.
//
// A setting is a field of [Values]. The flags and defaults of each target are in targets.go.
package settings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness/tasks/hint"
)

// WrongUse is an error for which mage exits with code 2.
type WrongUse struct{ Err error }

func (w WrongUse) Error() string { return w.Err.Error() }

// Unwrap returns the cause.
func (w WrongUse) Unwrap() error { return w.Err }

// ExitStatus returns the exit code. Mage calls it.
func (WrongUse) ExitStatus() int { return 2 }

// Wrongf returns a [WrongUse] with a formatted message.
func Wrongf(format string, args ...any) error { return WrongUse{fmt.Errorf(format, args...)} }

// Read returns the settings of a target. environ has the form of os.Environ: "NAME=value". An empty
// variable counts as not set. environ may also have flags such as "--speed=5", from [Given], which take
// precedence over variables. arguments have either form, and take precedence over both.
//
// Kong's own reading of variables is not used, because it knows only the environment of the process.
func Read(target string, environ []string, arguments ...string) (Values, error) {
	typed, err := collect(environ, arguments)
	if err != nil {
		return Values{}, err
	}
	t := targetNamed(target)
	in := allFields{Values: Values{typed: map[string]string{}, target: t}}
	for _, s := range settingsOf(&in) {
		name := s.variable()
		if !t.reads(name) || t.ofOtherProgram(typed[name]) {
			continue
		}
		in.typed[name] = typed[name]
		_, text, given := strings.Cut(typed[name], "=")
		if !given {
			text = cmp.Or(t.ownDefault(name), s.Default)
		}
		if (given || text != "") && !s.read(text) {
			return Values{}, in.refuse(name, "")
		}
	}
	if err := in.complete(); err != nil {
		return Values{}, err
	}
	return in.Values, nil
}

// collect returns the variable, flag or argument that counts for each name, as typed.
func collect(environ, arguments []string) (map[string]string, error) {
	typed := map[string]string{}
	var flags []string
	for _, pair := range environ {
		name, value, _ := strings.Cut(pair, "=")
		if strings.HasPrefix(name, "--") {
			flags = append(flags, pair)
		} else if value != "" {
			if known := meant(name); known != "" {
				return nil, Wrongf("%s is not a setting, did you mean %s? (%s lists them all)", pair, known,
					hint.Command("demo --help", "settings"))
			}
			typed[name] = pair
		}
	}
	for _, pair := range slices.Concat(flags, arguments) {
		name, _, _ := strings.Cut(pair, "=")
		typed[variableOf(strings.TrimPrefix(name, "--"))] = pair
	}
	return typed, nil
}
