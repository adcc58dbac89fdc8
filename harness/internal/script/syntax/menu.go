package syntax

import (
	"fmt"
	"regexp"
	"strings"

	"gossiprpc/monitor/testcase"
)

// menuCommand matches what the monitor's menu takes besides a test case. A variable may stand for any input.
var menuCommand = regexp.MustCompile(`(?i)^(|4|stop|status|cancel|collect|help|forget +\S+|\$[\w$]+( \S+)?)$`)

// checkMenu returns an error if a line types something that the menu does not offer. The command menu takes any text,
// so after "menu 1;" the rest of the line would be typed instead of run.
func checkMenu(l Line) error {
	text := strings.TrimSpace(strings.Join(l.Args, " "))
	c, isCase := testcase.Lookup(text)
	if l.Command != "menu" || isCase && text != c.Title() || menuCommand.MatchString(text) {
		return nil
	}
	err := fmt.Errorf("menu types %.60q, want one of 1 to 4, stop, status, cancel, forget NAME, collect, help", text)
	if strings.Contains(text, ";") {
		err = fmt.Errorf(`%w; write each command on a line of its own, or in repeat with a space on each side of ";"`, err)
	}
	return err
}

// menuRefusal matches the answers of the menu to a line that it does not carry out. An answer may follow the prompt.
var menuRefusal = regexp.MustCompile(`(?m)(?:^|Enter your input:)((?:unknown input |unknown node|several nodes are ` +
	`called |forget: no node given|a test case is running: |no test case is running).*)\n`)

// MenuRefusal returns the refusal in the menu's answer to a typed text, or "" if there is none.
func MenuRefusal(typed, answer string) string {
	// The answer to status may say that no test case is running.
	if m := menuRefusal.FindStringSubmatch(answer); m != nil && !strings.HasPrefix(strings.ToLower(typed), "status") {
		return m[1]
	}
	return ""
}
