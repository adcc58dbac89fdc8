package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/internal/textfile"
)

// ErrScript is wrapped by every error about a script that cannot be run as it is written.
// The error's text has the form "file:line: what was read, what is known".
var ErrScript = errors.New("bad script")

// engineKill is the engine's name for our command kill; see [syntax.EngineCommands].
const engineKill = "kill-process"

// forEngine returns the engine's name for a command.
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
			if l.Err == nil && !syntax.Exists(l.Command) && (i == 0 || strings.IndexAny(l.Command, "-=*/") == 0) {
				err = fmt.Errorf("%w; if this is a title, begin it with #", err)
			}
			return syntax.Script{}, placed(file, l, err)
		}
	}
	if l := script.WithoutEffect(); l.Err != nil {
		return syntax.Script{}, placed(file, l, l.Err)
	}
	return script, nil
}

func checkLine(l syntax.Line) error {
	switch {
	case l.Err != nil:
		return l.Err
	case !syntax.Exists(l.Command):
		return syntax.Check(l.Written(), l.Args)
	}
	return cmp.Or(l.CheckQuotes(), syntax.Check(l.Command, l.Args))
}

// CheckGuest checks a script that came over the network. If the script is not allowed,
// the error wraps [ErrScript].
//
// A guest's script may act on the cluster and skip what a backend cannot do. Testscript's
// other commands are not allowed, because they run programs and write files.
func CheckGuest(file string, text []byte) error {
	script, err := parse(file, textfile.Decode(text))
	if err != nil {
		return err
	}
	if len(script.Files) > 0 {
		return fmt.Errorf("%s: %w: it has files in it, want words only", file, ErrScript)
	}
	for _, l := range script.Lines {
		if syntax.Lookup(l.Command).Name == "" && !slices.Contains(harmless, l.Command) {
			err := fmt.Errorf("%q is a word of testscript's own, want one of %s", l.Command, syntax.List(nil))
			return placed(file, l, err)
		}
	}
	return nil
}

// harmless are the testscript commands that only end the script.
var harmless = []string{"skip", "stop"}

// ReadLine returns the command of a line and its arguments. Its error wraps [ErrScript] if the language lacks the
// command, or if the number of arguments is wrong.
func ReadLine(line string) (command string, args []string, err error) {
	l := syntax.ParseLine(line)
	if err := checkLine(l); err != nil {
		return "", nil, fmt.Errorf("%w: %w", ErrScript, err)
	}
	return l.Command, l.Args, nil
}
