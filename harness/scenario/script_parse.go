package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"gossiprpc/harness/internal/syntax"
)

// ErrScript is wrapped by every error about a script that cannot be run as it is written.
// The error's text has the form "file:line: what was read, what is known".
var ErrScript = errors.New("bad script")

// engineKill is the engine's name for our word kill; see [engineWords].
const engineKill = "kill-process"

// forEngine returns the engine's name for a word.
func forEngine(name string) string {
	if name == "kill" {
		return engineKill
	}
	return name
}

// PlaceError is an error at a position in a script. Line and Column count from 1, and
// Column counts characters.
type PlaceError struct {
	Line, Column int
	Err          error
}

func (e *PlaceError) Error() string { return e.Err.Error() }

func (e *PlaceError) Unwrap() error { return e.Err }

// placed returns an error about a line.
func placed(file string, l syntax.Line, err error) error {
	err = fmt.Errorf("%s:%d: %w: %w", file, l.Number, ErrScript, err)
	return &PlaceError{Line: l.Number, Column: l.Column(), Err: err}
}

// parse parses a script, and checks its commands before anything is started.
func parse(file string, text []byte) (syntax.Script, error) {
	script := syntax.Parse(text)
	for i, l := range script.Lines {
		if err := checkLine(l); err != nil {
			if i == 0 && l.Err == nil && !isWord(l.Command) {
				err = fmt.Errorf("%w; if this is a title, begin it with #", err)
			}
			return syntax.Script{}, placed(file, l, err)
		}
	}
	return script, nil
}

func checkLine(l syntax.Line) error {
	switch {
	case l.Err != nil:
		return l.Err
	case !isWord(l.Command):
		return checkWord(l.Written(), l.Args)
	}
	return cmp.Or(l.CheckQuotes(), checkWord(l.Command, l.Args))
}

// CheckGuest checks a script that came over the network. If the script is not allowed,
// the error wraps [ErrScript].
//
// A guest's script may act on the cluster and skip what a backend cannot do. Testscript's
// other commands are not allowed, because they run programs and write files.
func CheckGuest(file string, text []byte) error {
	script, err := parse(file, text)
	if err != nil {
		return err
	}
	if len(script.Files) > 0 {
		return fmt.Errorf("%s: %w: it has files in it, want words only", file, ErrScript)
	}
	for _, l := range script.Lines {
		if _, ours := commandTable()[l.Command]; !ours && !slices.Contains(harmless, l.Command) {
			err := fmt.Errorf("%q is a word of testscript's own, want one of %s", l.Command, ownWords())
			return placed(file, l, err)
		}
	}
	return nil
}

// harmless are the testscript words that only end the script.
var harmless = []string{"skip", "stop"}

// ownWords lists the words that act on a cluster or observe it.
func ownWords() string { return strings.Join(slices.Sorted(maps.Keys(commandTable())), ", ") }

// ReadLine returns the command of a line and its arguments. Its error wraps [ErrScript] if the language lacks the
// command, or if the number of arguments is wrong.
func ReadLine(line string) (word string, args []string, err error) {
	l := syntax.ParseLine(line)
	if err := checkLine(l); err != nil {
		return "", nil, fmt.Errorf("%w: %w", ErrScript, err)
	}
	return l.Command, l.Args, nil
}

func isWord(name string) bool {
	_, ours := commandTable()[name]
	return ours || slices.Contains(engineWords, name)
}

// processName matches the first name in an argument of a command such as kill.
var processName = regexp.MustCompile(`(?i)^(node\d+|machine\d*|\$LAST\d?|monitor|provider|others|newest)($|,|\.\.)`)

func checkWord(name string, args []string) error {
	if name == "stop" && len(args) > 0 && processName.MatchString(args[0]) { // it would skip the rest, and pass
		return fmt.Errorf("stop %s: stop ends the script, not a process; want kill, pause or interrupt", args[0])
	}
	w, ok := commandTable()[name]
	if !ok {
		if slices.Contains(engineWords, name) {
			return nil
		}
		return fmt.Errorf("unknown word %q, want one of %s", name, knownWords())
	}
	if name == "expect" && len(args) > 0 && (args[0] == "gossip" || args[0] == "figures" || args[0] == "rules") {
		w.least, w.most = 1, 1
	}
	if len(args) < w.least {
		return fmt.Errorf("%q lacks an argument, want: %s %s", strings.Join(append([]string{name}, args...), " "), name,
			w.usage)
	}
	if w.most >= 0 && len(args) > w.most {
		return fmt.Errorf("%q has an argument too many, want: %s %s",
			strings.Join(append([]string{name}, args...), " "), name, w.usage)
	}
	if name != "menu" && (len(args) == 0 || args[0] != "menu") {
		if err := checkMachines(args); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	var second []string
	switch name {
	case "machines":
		if _, err := machineNumber(args[0]); err != nil && !strings.HasPrefix(args[0], "$") {
			return fmt.Errorf("machines: %w", err)
		}
	case "await":
		second = awaitWords
	case "expect":
		second = expectWords
	case "allow":
		second = []string{"dead"}
	case "repeat":
		_, _, err := repeated(args)
		return err
	}
	if second != nil && !slices.Contains(second, args[0]) && !strings.HasPrefix(args[0], "$") {
		return fmt.Errorf("unknown word %q after %s, want one of %s", args[0], name, strings.Join(second, ", "))
	}
	return nil
}
