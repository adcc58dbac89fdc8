package config

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// FlagGroup is a group of flags in the help. Main and More list names, such as "nodes seed". A name may have
// the word that stands for its value, as in "nodes=N".
type FlagGroup struct {
	Title string
	Main  string // --help shows these flags
	More  string // only --help-all shows these, unless the command has few flags
}

// fewFlags is the number of flags up to which --help shows all.
const fewFlags = 10

// processGroups are the groups of node, monitor and provider.
var processGroups = []FlagGroup{
	{"This process:", "config port advertise", "bind listen call-from connect"},
	{"Its cluster:", "seed-host monitor provider", "seed-port seeds cluster"},
	{"Detection:", "version protocol agree profile", "heartbeat gossip fail stall outage quorum recover align " +
		"freshness detector phi-threshold set on-verdict leave-on-terminate seed"},
	{"Security:", "key-file", "allow verify-sender tls-cert tls-key tls-ca tls-plain max-body memory connections"},
	{"Output:", "results web quiet", "log-level metrics record record-limit label web-host"},
}

// Help returns the options for a help that shows the main flags in groups, and for the flag --help-all, which shows
// all flags. A flag that is in no group counts among the rare ones.
func Help(groups []FlagGroup) []kong.Option {
	h := &help{groups: groups}
	return []kong.Option{kong.Help(h.printMain), kong.Bind(h), kong.Embed(&struct {
		HelpAll helpAll `env:"-" help:"Show the help with all flags."`
	}{})}
}

type help struct{ groups []FlagGroup }

// helpAll is the flag --help-all.
type helpAll bool

// BeforeReset prints the help before kong checks the other arguments, as --help does.
func (helpAll) BeforeReset(ctx *kong.Context, h *help) error {
	defer ctx.Exit(0)
	return h.print(ctx, true)
}

func (h *help) printMain(_ kong.HelpOptions, ctx *kong.Context) error { return h.print(ctx, false) }

func (h *help) print(ctx *kong.Context, all bool) error {
	command := cmp.Or(ctx.Selected(), ctx.Model.Node)
	for _, f := range ctx.Model.Flags { // a command's help does not repeat the program's flags
		f.Hidden = f.Hidden || command != ctx.Model.Node || strings.HasPrefix(f.Name, "help")
	}
	if command != ctx.Model.Node && len(command.Children) > 0 {
		command.Group = nil // its subcommands would be listed under the heading of its group
	}
	if command.DefaultCmd != nil { // its flags work without its name
		command.Flags = slices.Concat(command.Flags, command.DefaultCmd.Flags)
	}
	hidden := 0
	if flags := command.AllFlags(true); len(slices.Concat(flags...)) > fewFlags {
		hidden = h.arrange(command.Flags, all)
	}
	options := kong.HelpOptions{Compact: true, FlagsLast: true, ValueFormatter: kong.DefaultHelpValueFormatter}
	if err := kong.DefaultHelpPrinter(options, ctx); err != nil || hidden == 0 {
		return err
	}
	_, err := fmt.Fprintf(ctx.Stdout, "\n%d more flags: %s --help-all\n", hidden, command.FullPath())
	return err
}

// arrange sorts flags into their groups. Unless all is true, it hides the rare ones and returns their number.
func (h *help) arrange(flags []*kong.Flag, all bool) (hidden int) {
	var sorted []*kong.Flag
	place := func(f *kong.Flag, title string, rare bool) {
		f.Group, sorted = &kong.Group{Key: title, Title: title}, append(sorted, f)
		if rare && !all && !f.Hidden {
			f.Hidden = true
			hidden++
		}
	}
	for _, g := range h.groups {
		main := strings.Fields(g.Main)
		for i, word := range append(main, strings.Fields(g.More)...) {
			name, value, named := strings.Cut(word, "=")
			if at := slices.IndexFunc(flags, func(f *kong.Flag) bool { return f.Name == name }); at >= 0 {
				place(flags[at], g.Title, i >= len(main))
				if named {
					flags[at].PlaceHolder = value
				}
			}
		}
	}
	for _, f := range flags {
		if !slices.Contains(sorted, f) {
			place(f, "Other:", true)
		}
	}
	copy(flags, sorted)
	return hidden
}

// Names has the command lines of programs that are commands of another program, such as "gossiprpc
// node" for gossipnode. The other program sets it before it runs them.
var Names map[string]string

// Called returns how users call a command, such as "gossiprpc monitor dashboard" for "monitor
// dashboard".
func Called(name string) string {
	program, rest, _ := strings.Cut(name, " ")
	if as := Names[program]; as != "" {
		return strings.TrimSpace(as + " " + rest)
	}
	return name
}

// calledIn replaces a program's name in the examples of its description, and after quotation marks.
func calledIn(description, name string) string {
	program, _, _ := strings.Cut(name, " ")
	start := regexp.MustCompile(`(?m)(^  |")` + regexp.QuoteMeta(program) + `\b`)
	return start.ReplaceAllString(description, "${1}"+Called(program))
}
