package syntax

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness/internal/script/timeline"
)

// Command is a row of the table of commands. The zero value stands for an unknown command, or one of testscript's own.
type Command struct {
	Name, Usage, Help string
	// Group is the heading under which the help lists the command.
	Group  string
	Traits CommandTraits
	// Verb is empty unless the command is an action. The arguments can change it: "mend from node1" is a loss of 0.
	Verb timeline.Verb

	// least and most limit the number of arguments. most is -1 for any number.
	least, most int
	// subjects has the values that the first argument may have. It is nil if there is no such list.
	subjects []subcommand
	// read is nil unless the command is an action with arguments.
	read argumentReader
}

// subcommand is a first argument such as "results" in "await results", with the traits that it adds to the command.
type subcommand struct {
	name   string
	traits CommandTraits
}

// CommandTraits is a set of properties of a command.
type CommandTraits uint

// The traits.
const (
	NeedsMonitor    CommandTraits = 1 << iota // it is refused in a cluster without a monitor
	NeedsSignals                              // it is refused on Windows
	NeedsBackend                              // it is refused if harness.Can is false for its verb
	SimOnly                                   // it is refused on all backends but sim
	DisturbsNetwork                           // a real backend must prepare for network faults before it starts
	IsCondition                               // its name is also a condition, as in "[cut] cut node1 node2"
	OnNodes                                   // its arguments are processes, and detection times count from it
	InLab                                     // the web UI can request it
	Setup                                     // it may come before the cluster runs

	bare // a subject that takes no further argument
)

// Has reports whether the command has any of the traits.
func (c Command) Has(t CommandTraits) bool { return c.Traits&t != 0 }

// IsAction reports whether the command acts on the cluster. [NameParser.Action] reads its lines.
func (c Command) IsAction() bool { return c.Verb != "" }

// Subjects returns the values that the first argument may have, or nil.
func (c Command) Subjects() (names []string) {
	for _, s := range c.subjects {
		names = append(names, s.name)
	}
	return names
}

// Commands returns all commands but testscript's own, in the order of the help.
func Commands() []Command { return slices.Clone(table) }

// Lookup returns a command by its name. With arguments, the result also has the traits of the line's subject.
func Lookup(name string, args ...string) Command {
	i := slices.IndexFunc(table, func(c Command) bool { return c.Name == name })
	if i < 0 {
		return Command{}
	}
	c := table[i]
	for _, s := range c.subjects {
		if len(args) > 0 && s.name == args[0] {
			c.Traits |= s.traits
		}
	}
	return c
}

// Having returns the names of the commands that have any of the traits, in the order of the help.
func Having(t CommandTraits) (names []string) {
	for _, c := range table {
		if c.Has(t) {
			names = append(names, c.Name)
		}
	}
	return names
}

// List returns the sorted names of the commands for which keep is true, for messages. keep may be nil.
func List(keep func(Command) bool) string {
	var names []string
	for _, c := range table {
		if keep == nil || keep(c) {
			names = append(names, c.Name)
		}
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// EngineCommands are testscript's own commands. Its kill, which ends background commands, is
// left out, because here kill ends processes of the cluster.
var EngineCommands = strings.Fields("cd chmod cmp cmpenv cp env exec exists grep mkdir mv rm skip stderr stdin stdout " +
	"stop symlink ttyin ttyout unix2dos unquote wait")

// CheckEngineCommand returns an error if a line of testscript's own has too few arguments.
func CheckEngineCommand(name string, args []string) error {
	least := 1
	switch name {
	case "env", "skip", "stop", "unquote", "wait":
		least = 0
	case "chmod", "cmp", "cmpenv", "cp", "grep", "mv", "symlink":
		least = 2
	}
	if len(args) < least {
		return fmt.Errorf("%q lacks an argument, want at least %d", join(name, args), least)
	}
	return nil
}

// Exists reports whether the language has a command, which may be one of testscript's own.
func Exists(name string) bool {
	return Lookup(name).Name != "" || slices.Contains(EngineCommands, name)
}

// processName matches the first name in an argument of a command such as kill.
var processName = regexp.MustCompile(`(?i)^(node\d+|machine\d*|\$LAST\d?|monitor|provider|others|newest)($|,|\.\.)`)

// otherName matches further common ways to name a process, such as monitor-node, node3:5000, 3 and ${LAST}.
var otherName = regexp.MustCompile(
	`(?i)^([\w-]*(node[-_]?\d+|(monitor|provider)-node)|\d+|node\$\w+|\$\{LAST\d?\})($|,|:\d|\.\.)`)

// Check returns an error for an unknown command, and for the mistakes in its arguments that show without a cluster.
// The arguments may still have variables.
func Check(name string, args []string) error {
	// Such a line would skip the rest, and pass.
	if name == "stop" && len(args) > 0 && (processName.MatchString(args[0]) || otherName.MatchString(args[0])) {
		return fmt.Errorf("stop %s: stop ends the script, not a process; want kill, pause or interrupt", args[0])
	}
	c := Lookup(name, args...)
	switch {
	case !Exists(name):
		return fmt.Errorf("unknown word %q, want one of %s; or testscript's %s", name, List(nil),
			strings.Join(EngineCommands, ", "))
	case c.Name == "":
		return nil
	}
	if err := c.checkCount(args); err != nil {
		return err
	}
	if name != "menu" && (len(args) == 0 || args[0] != "menu") {
		if err := checkMachines(args); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	switch {
	case name == Repeat:
		_, _, err := Unfold(name, args)
		return err
	case len(args) == 0 || strings.HasPrefix(args[0], "$"):
	case name == "machines":
		if _, err := MachineNumber(args[0]); err != nil {
			return fmt.Errorf("machines: %w", err)
		}
	case c.subjects != nil && !slices.Contains(c.Subjects(), args[0]):
		return fmt.Errorf("unknown word %q after %s, want one of %s", args[0], name, strings.Join(c.Subjects(), ", "))
	}
	return nil
}

func (c Command) checkCount(args []string) error {
	if c.Has(bare) {
		c.least, c.most = 1, 1
	}
	count := len(args)
	if c.IsAction() {
		count = len(JoinMachines(args))
	}
	switch {
	case len(args) < c.least: // checkMachines has the better message for "cut machine monitor"
		return fmt.Errorf("%q lacks an argument, want: %s %s", join(c.Name, args), c.Name, c.Usage)
	case c.most >= 0 && count > c.most:
		return fmt.Errorf("%q has an argument too many, want: %s %s", join(c.Name, args), c.Name, c.Usage)
	}
	return nil
}

func join(name string, args []string) string {
	return strings.Join(append([]string{name}, args...), " ")
}

// Repeat is the command that runs other commands several times.
const Repeat = "repeat"

// Rollout is the command that replaces the processes of nodes, one after the other.
const Rollout = "rollout"

// maxRepeat is the maximum number of repetitions. There is a limit because scripts may come over the network.
const maxRepeat = 1000

// Unfold returns the lines that a line runs, and how often it runs them. That is the line itself, once, unless its
// command is [Repeat].
func Unfold(name string, args []string) (times int, lines []Line, err error) {
	if name != Repeat {
		return 1, []Line{{Command: name, Args: args}}, nil
	}
	times, err = strconv.Atoi(args[0])
	if err != nil && !strings.HasPrefix(args[0], "$") || err == nil && (times < 1 || times > maxRepeat) {
		return 0, nil, fmt.Errorf("repeat %s: want a whole number from 1 to %d", args[0], maxRepeat)
	}
	var words []string
	for _, arg := range append(slices.Clone(args[1:]), ";") {
		if arg != ";" {
			words = append(words, arg)
			continue
		}
		if len(words) == 0 {
			return 0, nil, errors.New(`repeat: no word between ";"`)
		}
		if Lookup(words[0]).Name == "" || words[0] == Repeat {
			return 0, nil, fmt.Errorf("repeat: %q cannot be repeated, want one of %s but repeat itself", words[0], List(nil))
		}
		if err := Check(words[0], words[1:]); err != nil {
			return 0, nil, err
		}
		lines, words = append(lines, Line{Command: words[0], Args: words[1:]}), nil
	}
	return times, lines, nil
}

// Uses reports whether a line of the script runs a command for which matches is true.
func (s Script) Uses(matches func(Command) bool) bool {
	return slices.ContainsFunc(s.Lines, func(l Line) bool {
		_, lines, _ := Unfold(l.Command, l.Args) // an invalid line fails when it runs
		return slices.ContainsFunc(lines, func(l Line) bool { return matches(Lookup(l.Command, l.Args...)) })
	})
}
