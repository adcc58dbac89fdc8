package scenario

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rogpeppe/go-internal/txtar"

	"gossiprpc/internal/plaintext"
)

// ErrScript is wrapped by every error about a script that cannot be run as it is written.
// The error's text has the form "file:line: what was read, what is known".
var ErrScript = errors.New("bad script")

// conditions are the names of the backends, and what not all of their clusters have.
// testscript adds conditions of its own.
var (
	conditions       = strings.Fields("docker local sim partition cut loss unplug monitor kubernetes ssh swarm")
	engineConditions = regexp.MustCompile(`^(short|net|link|symlink|unix|linux|darwin|windows|amd64|arm64|gc|` +
		`exec:.+|go1\.\d+)$`)
)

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

// placed returns an error about the words of a line. at is the byte offset of the first word.
func placed(file, line string, number, at int, err error) error {
	err = fmt.Errorf("%s:%d: %w: %w", file, number, ErrScript, err)
	return &PlaceError{Line: number, Column: utf8.RuneCountInString(line[:at]) + 1, Err: err}
}

// translate checks a script before anything is started. It returns the script for the
// engine, which differs only in the name of the word kill.
func translate(file string, text []byte) ([]byte, error) {
	archive, err := parse(file, text)
	if err != nil {
		return nil, err
	}
	lines := strings.Split(string(archive.Comment), "\n")
	begun := false
	for i, line := range lines {
		name, at, args, err := firstWord(line)
		if err == nil && name != "" {
			err = checkWord(name, args)
			if !begun && !isWord(name) {
				err = fmt.Errorf("%w; if this is a title, begin it with #", err)
			}
			begun = true
		}
		if err != nil {
			return nil, placed(file, line, i+1, at, err)
		}
		lines[i] = line[:at] + forEngine(name) + line[at+len(name):]
	}
	archive.Comment = []byte(strings.Join(lines, "\n"))
	return txtar.Format(archive), nil
}

// typed returns the character that the engine knows in place of one that web pages and word
// processors write, such as a non-breaking space.
func typed(r rune) rune {
	switch {
	case r == '‘' || r == '’':
		return '\''
	case r != '\n' && r != '\t' && unicode.IsSpace(r):
		return ' '
	}
	return r
}

// parse separates a script from the files in it. It refuses a file marker without a name,
// because txtar panics on it.
func parse(file string, text []byte) (*txtar.Archive, error) {
	text = plaintext.Decode(text)
	number := 0
	for line := range bytes.Lines(text) {
		number++
		if bytes.Equal(bytes.TrimRight(line, "\r\n"), []byte("-- --")) {
			return nil, fmt.Errorf(`%s:%d: %w: "-- --" names no file, want -- NAME --`, file, number, ErrScript)
		}
	}
	archive := txtar.Parse(text)
	archive.Comment = bytes.Map(typed, archive.Comment)
	return archive, nil
}

// CheckGuest checks a script that came over the network. If the script is not allowed,
// the error wraps [ErrScript].
//
// A guest's script may act on the cluster and skip what a backend cannot do. Testscript's
// other words are not allowed, because they run programs and write files.
func CheckGuest(file string, text []byte) error {
	if _, err := translate(file, text); err != nil {
		return err
	}
	archive, err := parse(file, text)
	if err != nil {
		return err
	}
	if len(archive.Files) > 0 {
		return fmt.Errorf("%s: %w: it has files in it, want words only", file, ErrScript)
	}
	for i, line := range strings.Split(string(archive.Comment), "\n") {
		name, at, _, err := firstWord(line)
		if _, ok := words()[name]; err == nil && name != "" && !ok && !slices.Contains(harmless, name) {
			err := fmt.Errorf("%q is a word of testscript's own, want one of %s", name, ownWords())
			return placed(file, line, i+1, at, err)
		}
	}
	return nil
}

// harmless are the testscript words that only end the script.
var harmless = []string{"skip", "stop"}

// ownWords lists the words that act on a cluster or observe it.
func ownWords() string { return strings.Join(slices.Sorted(maps.Keys(words())), ", ") }

// firstWord returns the command of a line after its conditions and '!', the byte offset
// of the command, and its arguments. The name is empty for blank lines and comments. Known
// names are returned in lower case.
func firstWord(line string) (name string, at int, args []string, err error) {
	rest := line
	for {
		rest = strings.TrimLeft(rest, " \t\r")
		at = len(line) - len(rest)
		if rest == "" || rest[0] == '#' {
			return "", at, nil, nil
		}
		if rest[0] == '[' {
			condition, after, ok := strings.Cut(rest[1:], "]")
			if !ok {
				return "", at, nil, fmt.Errorf("condition %q has no ']'", rest)
			}
			if err := checkCondition(condition); err != nil {
				return "", at, nil, err
			}
			rest = after
			continue
		}
		if after, ok := strings.CutPrefix(rest, "! "); ok {
			rest = after
			continue
		}
		words := strings.Fields(rest)
		for i, w := range words {
			if strings.HasPrefix(w, "#") {
				words = words[:i]
				break
			}
		}
		if len(words) == 0 { // only Unicode spaces, and perhaps a comment
			return "", at, nil, nil
		}
		return known(words[0]), at, words[1:], nil
	}
}

// ReadLine returns the word of a line and its arguments. Its error wraps [ErrScript] if the language lacks the
// word, or if the number of arguments is wrong.
func ReadLine(line string) (word string, args []string, err error) {
	word, _, args, err = firstWord(line)
	if err == nil {
		err = checkWord(word, args)
	}
	if err != nil {
		return "", nil, fmt.Errorf("%w: %w", ErrScript, err)
	}
	return word, args, nil
}

// known returns the name of the word that a script means, in whatever letter case. Other names
// are returned as they are.
func known(name string) string {
	if lower := strings.ToLower(name); len(lower) == len(name) && isWord(lower) {
		return lower
	}
	return name
}

func isWord(name string) bool {
	_, ours := words()[name]
	return ours || slices.Contains(engineWords, name)
}

func checkCondition(text string) error {
	c := strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(text), "!"))
	if slices.Contains(conditions, c) || engineConditions.MatchString(c) {
		return nil
	}
	return fmt.Errorf("unknown condition [%s], want one of [%s] or testscript's own", c,
		strings.Join(conditions, "] ["))
}

func checkWord(name string, args []string) error {
	w, ok := words()[name]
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
