package core

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/monitor/testcase"
)

// menuText is the Python original's menu, plus one line before the prompt. As in the original, each test case's line
// ends in 29 spaces, and no newline follows the prompt.
var menuText = forEachCase(func(c testcase.Case) string {
	return fmt.Sprintf("%d. %q%s\n", c, c.Title(), strings.Repeat(" ", 29))
}) + `4. "stop"` + "\nor: status, cancel, forget NAME, collect, help\n" + promptText

const promptText = "Enter your input:"

var allowed = forEachCase(func(c testcase.Case) string { return fmt.Sprintf("%d, ", c) }) +
	"4, stop, status, cancel, forget NAME, collect or help"

// helpText explains the menu's commands.
var helpText = forEachCase(func(c testcase.Case) string {
	return fmt.Sprintf("%-12d begin the test case: %s\n", c, c.Summary())
}) + commandsHelp

const commandsHelp = `status       show each node's state, and what the running test case waits for
cancel       end the running test case without a result
forget NAME  drop a node that will not return, by its address or its name
collect      write the nodes' states to states.json, their order to ip_mapping.json
stop, 4      end the monitor
help         show this text
`

// forEachCase concatenates a text for each test case.
func forEachCase(text func(testcase.Case) string) string {
	var all strings.Builder
	for _, c := range testcase.All() {
		all.WriteString(text(c))
	}
	return all.String()
}

// prompt shows the menu, unless a test case is running or its result is not printed yet. The
// original does the same.
func (c *Core) prompt() {
	if c.idle() {
		c.printf("%s", menuText)
		c.announced.atPrompt = true
	}
}

// idle reports whether no test case is running and all results are printed.
func (c *Core) idle() bool { return c.running == nil && c.printed == len(c.queue) }

// typed carries out a typed line.
func (c *Core) typed(now time.Time, line string) {
	c.announced.atPrompt = false // the typed line has ended with a newline
	word, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
	var err error
	switch word = strings.ToLower(word); word {
	case "":
	case "4", "stop":
		c.stop(now)
		return
	case "collect":
		if err = c.collect(); err == nil {
			return
		}
	case "cancel":
		err = c.cancel(now)
	case "forget":
		err = c.forget(now, strings.TrimSpace(rest))
	case "help":
		c.printf("%s", helpText)
	case "status":
		c.conclude(now, consensus.Tick{})
		c.status(now)
	default:
		if kind, ok := testcase.Lookup(word); ok {
			err = c.begin(now, kind)
		} else {
			err = fmt.Errorf("unknown input %q, want %s", line, allowed)
		}
	}
	if err != nil {
		c.printf("%v\n", err)
	}
	c.prompt()
}

// stop ends the process. Results that wait for the provider or the disk are written first.
func (c *Core) stop(now time.Time) {
	c.running = nil
	c.writeAll(now)
	var exit machine.Exit
	if c.dropped > 0 {
		exit.Error = fmt.Sprintf("%s lacks %d of the results: the log has them", c.config.Results, c.dropped)
	}
	c.emit(exit)
}

// forget drops a node that will not return. name is its address, or its name without the port
// if no other node has the same name.
func (c *Core) forget(now time.Time, name string) error {
	if name == "" {
		return errors.New("forget: no node given, want forget NAME")
	}
	found := c.find(name)
	switch len(found) {
	case 0:
		if _, err := gossip.ParseAddress(name); err != nil && strings.Count(name, ":") > 1 {
			return fmt.Errorf("unknown node: %w", err)
		}
		return fmt.Errorf("unknown node %q", name)
	case 1:
		c.drop(now, found[0])
		c.printf("%s: forgotten\n", found[0])
		return nil
	}
	return fmt.Errorf("several nodes are called %q: want one of %v", name, found)
}
