package syntax

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/monitor/testcase"
)

// Action returns the action of a line whose variables are expanded. Scripts, chaos plans and the web UI all use it.
func (t NameParser) Action(name string, args []string, d DurationParser) (timeline.Action, error) {
	c := Lookup(name)
	a := timeline.Action{Verb: c.Verb, Command: join(name, args)}
	if c.Has(SimOnly) || c.Verb == timeline.Cut || c.Verb == timeline.Mend {
		args = canonical(args) // so that "machine 2" counts as one argument
	}
	if !c.IsAction() {
		return a, fmt.Errorf("%q is not an action, want one of %s", name, List(Command.IsAction))
	}
	err := c.checkCount(args)
	if err == nil && c.read != nil {
		err = c.read(arguments{t, d, args}, &a)
	}
	if err != nil && !c.Has(OnNodes) {
		err = fmt.Errorf("%s: %w", name, err)
	}
	return a, err
}

// argumentReader fills in an action from the arguments of its line. Their number has been checked.
type argumentReader func(arguments, *timeline.Action) error

type arguments struct {
	NameParser
	durations DurationParser
	args      []string
}

func readProcesses(in arguments, a *timeline.Action) (err error) {
	a.Processes, err = in.Processes(in.args)
	return err
}

func readNodes(in arguments, a *timeline.Action) (err error) {
	a.Processes, err = in.Nodes(in.args)
	return err
}

func readAdd(in arguments, a *timeline.Action) error {
	a.Processes = []string{fmt.Sprintf("node%d", len(in.State.Nodes)+1)}
	return nil
}

func readMenu(in arguments, a *timeline.Action) error {
	a.Text = strings.Join(in.args, " ")
	if kind, ok := testcase.Lookup(a.Text); ok {
		a.Case = int(kind)
	}
	return nil
}

func readPartition(in arguments, a *timeline.Action) error {
	for _, arg := range canonical(in.args) {
		group, err := in.Processes([]string{arg})
		if err != nil {
			return err
		}
		earlier := slices.Concat(a.Groups...) // a process that is named twice belongs to the first group
		a.Groups = append(a.Groups, slices.DeleteFunc(group, func(name string) bool { return slices.Contains(earlier, name) }))
	}
	return readProcesses(in, a)
}

func readCut(in arguments, a *timeline.Action) error {
	a.Share = 1
	return readLinks(in, a)
}

// readLinks reads the arguments FROM and TO, which must have at least one link between them.
func readLinks(in arguments, a *timeline.Action) (err error) {
	if err = readEnds(in, a); err != nil || len(harness.Links(a.From, a.To)) > 0 {
		return err
	}
	if a.FromAll || a.ToAll {
		return fmt.Errorf(`from %s to %s: no link; "others" leaves out the nodes that are down, paused or cut off, `+
			"so name the nodes", in.args[0], in.args[1])
	}
	return fmt.Errorf("from %s to %s: no link, want two different processes", in.args[0], in.args[1])
}

// readEnds reads the arguments FROM and TO.
func readEnds(in arguments, a *timeline.Action) (err error) {
	a.From, a.To, err = in.ends(in.args[0], in.args[1])
	a.FromAll, a.ToAll = namesOthers(in.args[:1]), namesOthers(in.args[1:2])
	return err
}

func namesOthers(args []string) bool { return slices.Contains(SplitNames(args), "others") }

func readLoss(in arguments, a *timeline.Action) (err error) {
	if a.Share, err = harness.ParseLoss(in.args[0]); err != nil || len(in.args) == 1 {
		return err
	}
	in.args = in.args[1:]
	return readDirection(in, a)
}

func readMend(in arguments, a *timeline.Action) error {
	switch {
	case len(in.args) == 0:
		a.Verb = timeline.Reunite
		return nil
	case isDirection(in.args[0]):
		a.Verb = timeline.Loss
		return readDirection(in, a)
	case len(in.args) == 2:
		return readLinks(in, a)
	}
	return fmt.Errorf("%q: want FROM TO, from NAME..., to NAME... or nothing", strings.Join(in.args, " "))
}

func isDirection(word string) bool {
	return strings.EqualFold(word, "from") || strings.EqualFold(word, "to")
}

// readDirection reads the arguments "from NAME..." or "to NAME...". All processes are at the other end.
func readDirection(in arguments, a *timeline.Action) (err error) {
	if !isDirection(in.args[0]) || len(in.args) == 1 {
		return fmt.Errorf("%q: want from or to, and then names", strings.Join(in.args, " "))
	}
	a.From, err = in.Processes(in.args[1:])
	if a.To = in.State.Nodes; in.State.Processes[harness.Monitor] != "" && !in.InPlan {
		a.To = slices.Concat(a.To, []string{harness.Monitor, harness.Provider})
	}
	if a.FromAll, a.ToAll = namesOthers(in.args[1:]), true; strings.EqualFold(in.args[0], "to") {
		a.From, a.To, a.FromAll, a.ToAll = a.To, a.From, a.ToAll, a.FromAll
	}
	return err
}

// readNodeSpan reads the arguments of slow and clock. Only a clock can move back, or by more than an hour.
func readNodeSpan(in arguments, a *timeline.Action) (err error) {
	if a.Processes, err = in.Nodes(in.args[:1]); err != nil {
		return err
	}
	if a.Verb != timeline.Clock {
		a.Span, err = in.shortSpan(in.args[1])
		return err
	}
	text, back := strings.CutPrefix(in.args[1], "-")
	if a.Span, err = in.durations.Parse(text); back {
		a.Span = -a.Span
	}
	return err
}

func (in arguments) shortSpan(text string) (time.Duration, error) {
	d, err := in.durations.Parse(text)
	if err != nil || d > time.Hour {
		return 0, fmt.Errorf("%q is not a duration of up to 1h: %s", text, spanHelp)
	}
	return d, nil
}

// readPairs reads the arguments FROM and TO, which must name only nodes.
func readPairs(in arguments, a *timeline.Action) (err error) {
	if err = readEnds(in, a); err == nil {
		_, err = in.Nodes(slices.Concat(a.From, a.To))
	}
	return err
}

func readDistance(in arguments, a *timeline.Action) (err error) {
	a.Span, err = in.shortSpan(in.args[2])
	return cmp.Or(readPairs(in, a), err)
}

func readCalls(in arguments, a *timeline.Action) error {
	if a.Text = in.args[2]; !slices.Contains([]string{"drop", "refuse", "hang", "pass"}, a.Text) {
		return fmt.Errorf("%q: want drop, refuse, hang or pass", a.Text)
	}
	return readPairs(in, a)
}

func readRedirect(in arguments, a *timeline.Action) error {
	err := readPairs(in, a)
	if a.FromAll, a.ToAll = false, false; err == nil && (len(a.From) != 1 || len(a.To) != 1) {
		err = fmt.Errorf("%q: want a dead node and another node", strings.Join(in.args, " "))
	}
	return err
}

// maxGhosts limits the argument of the command ghosts, because scripts may come over the network.
const maxGhosts = 1000

func readGhosts(in arguments, a *timeline.Action) (err error) {
	if a.Count, err = strconv.Atoi(in.args[0]); err != nil || a.Count < 1 || a.Count > maxGhosts {
		return fmt.Errorf("%q is not a number from 1 to %d", in.args[0], maxGhosts)
	}
	return nil
}

func readNetwork(in arguments, a *timeline.Action) (err error) {
	links, how := in.args[0], in.args[1]
	if links != "peers" && links != "servers" {
		return fmt.Errorf("unknown links %q, want peers or servers", links)
	}
	if a.Share, err = harness.ParseLoss(in.args[2]); err != nil {
		return fmt.Errorf("%q is not a share, want 0 to 1, such as 0.1 or 10%%", in.args[2])
	}
	switch {
	case links == "peers" && how == "lose" && len(in.args) == 3:
		a.Verb = timeline.Loss
		return nil
	case (how == "lose" || how == "duplicate") && len(in.args) == 3:
	case how == "delay" && len(in.args) == 4:
		a.Span, err = in.durations.Parse(in.args[3])
	default:
		return fmt.Errorf("%q: want lose SHARE, duplicate SHARE or delay SHARE D", strings.Join(in.args[1:], " "))
	}
	a.Text = links + " " + how
	return err
}
