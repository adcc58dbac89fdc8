package syntax

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
)

// WithoutEffect returns the first line that could not act in any cluster, with the reason in its Err. That is nil if
// the script has no such line.
func (s Script) WithoutEffect() Line {
	unknown := map[string]string{} // only the run knows the variables that no env line sets
	for _, name := range s.Variables() {
		unknown[name] = "$" + name
	}
	unread := s.unreadVariables()
	for i, l := range s.Expand(unknown) {
		_, lines, _ := Unfold(l.Command, l.Args) // an invalid line fails when it runs
		for _, inner := range lines {
			l.Err = errors.Join(l.Err, checkMenu(inner))
		}
		if name := unread[l.Number]; name != "" {
			l.Err = fmt.Errorf(`env sets $%s, which no later line reads; env changes no setting of the run, so `+
				`use a flag or a command such as "loss 30%%", or write $%[1]s in a line`, name)
		}
		if l.Command == "stop" && len(l.Conditions) == 0 && i < len(s.Lines)-1 {
			l.Err = fmt.Errorf("stop ends the whole script, so line %d would never run; remove stop or the lines "+
				"below it, or end a fault with heal, resume or restart", s.Lines[i+1].Number)
		}
		if l.Err != nil {
			return l
		}
	}
	return s.unusedFile()
}

// unreadVariables returns, by line number, a variable that an env line sets and nothing reads afterwards. A program
// that exec starts may read any variable.
func (s Script) unreadVariables() map[int]string {
	unread, read := map[int]string{}, map[string]bool{}
	for _, name := range (Script{Files: s.Files}).Variables() {
		read[name] = true
	}
	for i, l := range slices.Backward(s.Expand(nil)) {
		if l.Command == "exec" {
			break
		}
		for _, arg := range l.Args {
			if name, _, sets := strings.Cut(arg, "="); l.Command == "env" && !sets {
				read[name] = true // the line prints the variable
			} else if l.Command == "env" && !read[name] {
				unread[l.Number] = name
			}
		}
		for _, name := range s.Lines[i].Variables() {
			read[name] = true
		}
	}
	return unread
}

// CountsInRounds reports whether a duration in the script builds on the gossip interval, as in "sleep 2*gossip".
// It may do so through the value of a variable.
func (s Script) CountsInRounds(variables map[string]string) bool {
	counts := func(arg string) bool {
		return gossipTerm.MatchString(os.Expand(arg, func(name string) string { return variables[name] }))
	}
	return slices.ContainsFunc(s.Lines, func(l Line) bool {
		return slices.ContainsFunc(l.Args, counts) && (l.Command != "expect" || l.Args[0] != "gossip")
	})
}

var gossipTerm = regexp.MustCompile(`\bgossip($|[^=])`)
