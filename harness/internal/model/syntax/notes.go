package syntax

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gossiprpc/monitor/testcase"
)

// RunNotes are about slips that show only in a run. Each command that runs the script must pass them on.
var RunNotes = []string{EarlierCaseNote, UnwatchedNote}

// The texts of [RunNotes].
const (
	EarlierCaseNote = `a result was checked although a later test case had begun; "await results" takes only ` +
		`the oldest unread result, so write it for each case that ends, and check that case before the next one begins`
	UnwatchedNote = `the cluster was not watched while a program of the script ran (exec or wait), so measured ` +
		`times may be wrong, and a late verdict or a false one may have gone unnoticed`
)

// Notes returns what each command that runs the script must tell the user about its text.
func (s Script) Notes() []string { return slices.Concat(s.stopNotes(), s.menuNotes(), s.fileNotes()) }

func (s Script) stopNotes() []string {
	stop := slices.IndexFunc(s.Lines, func(l Line) bool { return l.Command == "stop" && len(l.Conditions) == 0 })
	if stop < 0 || stop == len(s.Lines)-1 {
		return nil
	}
	return []string{fmt.Sprintf("stop in line %d ends the whole script, so the lines below it do not run "+
		"and check nothing", s.Lines[stop].Number)}
}

// menuCommand matches what the monitor's menu takes besides a test case. A variable may stand for any input.
var menuCommand = regexp.MustCompile(`(?i)^(|4|stop|status|cancel|collect|help|forget +\S+|\$[\w$]+( \S+)?)$`)

// mayBeOffered reports whether a text may be one of the menu's entries. The menu takes a test case only by its number.
func mayBeOffered(text string) bool {
	c, isCase := testcase.Lookup(text)
	return isCase && text != c.Title() || menuCommand.MatchString(text)
}

// menuNotes returns a note on the first line that types something which the menu does not offer. The menu takes any
// text, so after "menu 1;" the rest of a repeat line would be typed instead of run.
func (s Script) menuNotes() []string {
	unknown := map[string]string{} // only the run knows the variables that no env line sets
	for _, name := range s.Variables() {
		unknown[name] = "$" + name
	}
	for _, l := range s.Expand(unknown) {
		_, lines, _ := Unfold(l.Command, l.Args) // an invalid line fails when it runs
		for _, typed := range lines {
			text := strings.TrimSpace(strings.Join(typed.Args, " "))
			if typed.Command != "menu" || mayBeOffered(text) {
				continue
			}
			note := fmt.Sprintf("menu in line %d types %.60q, but the menu's entries are 1 to 4, stop, status, cancel, "+
				"forget NAME, collect and help", l.Number, text)
			if strings.Contains(text, ";") {
				note += `. A ";" separates commands only in repeat, and only with a space on each side`
			}
			return []string{note}
		}
	}
	return nil
}
