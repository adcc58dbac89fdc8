// Package syntax defines the script language. table.go has a row for each command, with its arguments, help and traits.
// [Parse] splits a script into typed lines, and [NameParser.Action] turns a line into an action on the cluster.
//
// All code that needs to know something about a script reads these lines and the table, so comments and spacing cannot
// change a run. Lines are split as testscript splits them, because testscript runs the script.
package syntax

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/rogpeppe/go-internal/txtar"
)

// Script is a parsed script.
type Script struct {
	Lines []Line // without blank lines and comments
	Files []txtar.File

	source []string // all lines before the files
}

// Line is a line such as "[sim] [!monitor] kill $LAST # comment".
type Line struct {
	Number     int      // counts from 1
	Conditions []string // "sim", "!monitor"
	Command    string   // in lower case
	Args       []string // with their quotes and variables, until [Script.Expand] replaces them
	Uncertain  bool     // an expanded argument depends on an env line that may or may not run
	Err        error    // a syntax error; the line then has no command

	prefix  string // the text before the command
	written string // the command in its original letter case
}

// Parse parses a script in any encoding. Syntax errors are in the lines that have them.
func Parse(text []byte) Script {
	for i, line := range slices.Collect(bytes.Lines(text)) {
		if string(bytes.TrimRight(line, "\r\n")) == "-- --" { // txtar panics on it
			return Script{Lines: []Line{{Number: i + 1, Err: errors.New(`"-- --" names no file, want -- NAME --`)}}}
		}
	}
	archive := txtar.Parse(text)
	s := Script{Files: archive.Files, source: strings.Split(plain(string(archive.Comment)), "\n")}
	for i, source := range s.source {
		line := ParseLine(source)
		line.Number = i + 1
		if line.Command != "" || line.Err != nil {
			s.Lines = append(s.Lines, line)
		}
	}
	return s
}

// plain replaces the curly quotes and special spaces that web pages and word processors write.
func plain(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '‘' || r == '’':
			return '\''
		case r != '\n' && r != '\t' && unicode.IsSpace(r):
			return ' '
		}
		return r
	}, text)
}

// token matches a word or the start of a comment. Spaces and '#' are part of a word if they are in single quotes.
var token = regexp.MustCompile(`(?:'[^']*'|[^\s#])+|#`)

// ParseLine parses one line. The command of a blank line or a comment is empty.
func ParseLine(text string) Line {
	text = plain(text)
	var l Line
	first := -1 // where the first word begins
	for _, at := range token.FindAllStringIndex(text, -1) {
		word := text[at[0]:at[1]]
		if word == "#" {
			break
		}
		if first < 0 {
			first = at[0]
		}
		switch {
		case l.Command != "":
			l.Args = append(l.Args, word)
		case word == "!": // the engine tells the command that it is negated
		case word[0] == '[':
			condition, err := parseCondition(word)
			if err != nil {
				return Line{Err: err, prefix: text[:at[0]]}
			}
			l.Conditions = append(l.Conditions, condition)
		default:
			l.Command, l.written, l.prefix = strings.ToLower(word), word, text[:at[0]]
		}
	}
	if first >= 0 && l.Command == "" {
		err := fmt.Errorf("%q has no command, want a form such as: [sim] kill node1", strings.TrimSpace(text))
		return Line{Err: err, prefix: text[:first]}
	}
	return l
}

// CheckQuotes returns an error if an argument opens a quote and does not close it.
func (l Line) CheckQuotes() error {
	for _, arg := range l.Args {
		if strings.Count(arg, "'")%2 == 1 {
			return fmt.Errorf("the quote in %q is not closed, want a form such as '1 failed', or 'it''s' for an "+
				"apostrophe", arg)
		}
	}
	return nil
}

// Column returns the position of the command or of the error. It counts characters from 1.
func (l Line) Column() int { return len([]rune(l.prefix)) + 1 }

// Written returns the command in the letter case of the script, for error messages.
func (l Line) Written() string { return l.written }

// ReplaceArgs returns the UTF-8 text of a script with other arguments in its line l. Line numbers stay.
func ReplaceArgs(text []byte, l Line, args []string) []byte {
	if slices.Equal(args, l.Args) {
		return text
	}
	lines := strings.Split(string(text), "\n")
	lines[l.Number-1] = l.prefix + join(l.written, args)
	return []byte(strings.Join(lines, "\n"))
}

// Format returns the text of the script with each command renamed. Line numbers and comments stay.
func (s Script) Format(rename func(command string) string) []byte {
	source := slices.Clone(s.source)
	for _, l := range s.Lines {
		if l.Err != nil {
			continue
		}
		rest := source[l.Number-1][len(l.prefix)+len(l.written):]
		source[l.Number-1] = l.prefix + rename(l.Command) + rest
	}
	files := slices.Clone(s.Files)
	for i, f := range files {
		if strings.HasPrefix(f.Name, "$") { // testscript has no variables yet, so it would write "$WORK/a" to /a
			files[i].Name = "./" + f.Name
		}
	}
	return txtar.Format(&txtar.Archive{Comment: []byte(strings.Join(source, "\n")), Files: files})
}
