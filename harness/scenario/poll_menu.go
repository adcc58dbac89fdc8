package scenario

import (
	"regexp"
	"slices"
	"strings"

	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/gossip"
)

// typedLine follows the menu's answer to the last line that a script has typed.
type typedLine struct {
	// text is empty if no line was typed, or if its refusal has been reported.
	text string
	// answerAt is the length of the menu's output before that line, or before a later restart of the monitor.
	answerAt int
	// unanswered is true until the menu has printed anything more.
	unanswered bool
}

// beginMenu marks the end of the menu's output so far, before a line is typed or the monitor restarts. typed is the
// text of that line, or "".
func (p *poller) beginMenu(typed string) error {
	if err := p.awaitMenuAnswer(); err != nil {
		return err
	}
	text, err := p.pollMenu()
	if err != nil {
		return prefixed("read the menu's output", err)
	}
	if len(p.setup.script.Lines) == 0 { // the user of a session sees a refusal, and goes on
		typed = ""
	}
	p.menu = typedLine{text: typed, answerAt: len(text), unanswered: typed != ""}
	return nil
}

// awaitMenuAnswer reads the answer to the last typed line. A real monitor needs a moment for it, and may print none.
func (p *poller) awaitMenuAnswer() error {
	if p.menu.text == "" {
		return nil
	}
	for deadline := p.cluster.Now().Add(p.setup.maxPollGap()); ; {
		if _, err := p.pollMenu(); err != nil {
			return prefixed("read the menu's output", err)
		}
		if !p.menu.unanswered || isVirtual(p.cluster) || p.timeline.MonitorDown() || !p.cluster.Now().Before(deadline) {
			return nil
		}
		if err := p.wait(p.setup.pollInterval() / 10); err != nil {
			return err
		}
	}
}

// pollMenu returns all that the menu has printed. It fails the run if the menu has refused the last typed line.
func (p *poller) pollMenu() (string, error) {
	asked := p.cluster.Now()
	text, err := p.cluster.MenuOutput(p.ctx)
	if err != nil {
		return text, err
	}
	p.timeline.Count(p.since(asked), timeline.MenuLength, len(text))
	if answer := text[min(p.menu.answerAt, len(text)):]; answer != "" && p.menu.text != "" {
		p.menu.unanswered = false
		if refusal := syntax.MenuRefusal(p.menu.text, answer); refusal != "" {
			p.findings.fail("the menu has refused %q: %s", "menu "+p.menu.text, refusal)
			p.menu.text = ""
		}
	}
	return text, nil
}

// outdateMenu records that the menu's output so far is older than a fault or a repair of some nodes.
func (p *poller) outdateMenu(step *timeline.Step) {
	nodes := p.timeline.Affected(step)
	if p.setup.spec.Alone() || step.Idle || len(nodes) == 0 {
		return
	}
	if _, err := p.pollMenu(); err != nil { // the output of the last successful poll counts as old then
		p.log.record("read the menu's output: " + err.Error())
	}
	for _, node := range nodes {
		p.menuOutdated[node] = p.timeline.Value(timeline.MenuLength)
	}
}

// currentMenu returns the part of the menu's output that "await menu" may match. It begins after the last typed line.
// A line about a node is empty if it is older than that node's last fault or repair.
func (p *poller) currentMenu(text string) string {
	var current strings.Builder
	at := min(p.menu.answerAt, len(text))
	for line := range strings.Lines(text[at:]) {
		content := strings.TrimSuffix(line, "\n")
		outdated := slices.ContainsFunc(p.subjects(content), func(node string) bool {
			return at+len(content) <= p.menuOutdated[node]
		})
		if at += len(line); outdated {
			line = line[len(content):]
		}
		current.WriteString(line)
	}
	return current.String()
}

// subjects returns the nodes that a line of the menu is about: the first that it names, and those that directly follow.
// Later ones, as in "node8 failed: suspected by node7", are only observers.
func (p *poller) subjects(line string) (nodes []string) {
	for _, word := range menuWord.FindAllString(line, -1) {
		if name := p.names.nameOf(gossip.Address(word)); p.timeline.State().IsNode(name) {
			nodes = append(nodes, name)
		} else if nodes != nil {
			break
		}
	}
	return nodes
}

// menuWord matches a word of the menu's output, which may be the name or the address of a node.
var menuWord = regexp.MustCompile(`\[[^\]]+\]:\d+|[\w.-]*\w(:\d+)?`)
