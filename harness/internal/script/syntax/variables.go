package syntax

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

// Expand returns the lines with the arguments that their commands will get. It starts with the given variables, and
// follows the script's env lines.
func (s Script) Expand(variables map[string]string) []Line {
	values, uncertain := map[string]string{}, map[string]bool{}
	maps.Copy(values, variables)
	var lines []Line
	for _, l := range s.Lines {
		l.Args = slices.Clone(l.Args)
		for i, arg := range l.Args {
			l.Args[i] = expand(arg, func(name string) string {
				l.Uncertain = l.Uncertain || uncertain[name]
				return values[name]
			})
		}
		for _, arg := range l.Args {
			if name, value, sets := strings.Cut(arg, "="); sets && l.Command == "env" {
				values[name], uncertain[name] = value, l.Uncertain || len(l.Conditions) > 0
			}
		}
		lines = append(lines, l)
	}
	return lines
}

// chunk matches a quoted or an unquoted part of a word. Within quotes, two quotes stand for one.
var chunk = regexp.MustCompile(`(?:'[^']*')+|[^']+`)

// expand removes the quotes of a word, and replaces the variables outside of them.
func expand(word string, lookup func(name string) string) string {
	return chunk.ReplaceAllStringFunc(word, func(part string) string {
		if part[0] == '\'' {
			return strings.ReplaceAll(part[1:len(part)-1], "''", "'")
		}
		return os.Expand(part, func(name string) string {
			if name, forRegexp := strings.CutSuffix(name, "@R"); forRegexp {
				return regexp.QuoteMeta(lookup(name))
			}
			return lookup(name)
		})
	})
}

// Variables returns the names of the variables that the line's arguments read.
func (l Line) Variables() (names []string) {
	for _, arg := range l.Args {
		if l.Command == "exec" { // a program such as sh -c '...' reads quoted variables from its environment
			names = append(names, mentioned(arg)...)
			continue
		}
		expand(arg, func(name string) string {
			names = append(names, name)
			return ""
		})
	}
	return names
}

// Variables returns the names of the variables that the script's lines and files read. Names may repeat.
func (s Script) Variables() (names []string) {
	for _, l := range s.Lines {
		names = append(names, l.Variables()...)
	}
	for _, f := range s.Files {
		names = append(names, mentioned(string(f.Data))...)
	}
	return names
}

// Mentions is like [Script.Variables], but includes comments. A comment such as "# $NOTE" lets the user label the
// rows of a measurement with --vary note=TEXT.
func (s Script) Mentions() []string {
	return append(s.Variables(), mentioned(strings.Join(s.source, "\n"))...)
}

var variable = regexp.MustCompile(`\$\{?([A-Za-z_]\w*)`)

// mentioned returns the variables in a text whose syntax is unknown.
func mentioned(text string) (names []string) {
	for _, found := range variable.FindAllStringSubmatch(text, -1) {
		names = append(names, found[1])
	}
	return names
}
