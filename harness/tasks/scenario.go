package tasks

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
	"gossiprpc/harness/watch/lab"
	"gossiprpc/internal/plaintext"
)

// Cases are the scenarios for the original's three test cases.
var Cases = []string{"single", "simultaneous", "revive"}

// Demo runs the three test cases one after the other in one cluster.
func Demo(ctx context.Context, out io.Writer, environ []string) error {
	text, err := shipped("demo").text()
	if err != nil {
		return err
	}
	o, err := readWatched("demo", out, environ, text)
	if err != nil {
		return err
	}
	if d := o.values.Choice; !d.Foreign() {
		fmt.Fprintf(out, o.values.Spell("%d nodes, %s (PROTOCOL=%s).\nAll protocols: %s.\n"), o.Nodes, d.Protocol.Title,
			d.Base(), strings.Join(protocol.Choices(), ", "))
	}
	if o.Alone && o.Nodes < leastForThreeDeaths {
		fmt.Fprint(out, "One node dies, and comes back.\n\n")
		return run(ctx, out, o, shipped("revive"))
	}
	fmt.Fprint(out, "Three cases in one cluster: one node dies, two die at once, one of them comes\nback.\n\n")
	return run(ctx, out, o, shipped("demo"))
}

// leastForThreeDeaths is the size of the smallest demo without a monitor that has all three cases. More than half
// of the nodes must stay, or they declare nobody failed.
const leastForThreeDeaths = 6

// Script runs a user's own file, or else a script that comes with the project.
func Script(ctx context.Context, out io.Writer, environ []string, name string) error {
	s, target, err := find(name)
	if err != nil {
		return err
	}
	text, err := s.text()
	if err != nil {
		return err
	}
	o, err := readWatched(target, out, environ, text)
	if err != nil {
		return err
	}
	return run(ctx, out, o, s)
}

// ReadScript returns the file name and the text of a script, which it finds as [Script] does.
func ReadScript(name string) (file string, text []byte, err error) {
	s, _, err := find(name)
	if err != nil {
		return "", nil, err
	}
	text, err = s.text()
	return s.file, text, err
}

// find returns a user's own file, or else a script that comes with the project, and the target that runs it.
func find(name string) (s script, target string, err error) {
	names, _, err := scenario.Shipped()
	if err != nil {
		return s, "", err
	}
	info, err := os.Stat(name)
	if err == nil && !info.IsDir() || filepath.Ext(name) != "" || filepath.Base(name) != name {
		return script{name, os.ReadFile}, "scenario:run", nil
	}
	if !slices.Contains(names, name) {
		return s, "", settings.Wrongf("%q is neither a file nor a script that comes with the program: %s", name,
			strings.Join(names, ", "))
	}
	return shipped(name), "scenario:" + name, nil
}

// All runs the three cases for the chosen protocol, or else for each gossip protocol, each in a new cluster.
func All(ctx context.Context, out io.Writer, environ []string) error {
	o, err := readWatched("scenario:all", out, environ, nil)
	if err != nil {
		return err
	}
	names := []string{o.Protocol}
	if !o.values.Given("PROTOCOL") {
		names = slices.DeleteFunc(protocol.Names(), func(name string) bool {
			d := o.values.Choice
			d.Protocol, _ = protocol.ByName(name)
			err := d.Validate()
			if err != nil {
				fmt.Fprintf(out, "%s is left out: %v\n", name, err)
			}
			return err != nil
		})
	}
	outcomes, err := casesOf(ctx, out, o.Options, names)
	return concludeAfter(out, outcomes, !o.Explain, err)
}

// Words prints an explanation of the script language.
func Words(out io.Writer) error {
	names, _, err := scenario.Shipped()
	screen := terminal.On(out).Bounded()
	fmt.Fprintf(screen, "The words of scenario scripts:\n\n%s\n", screen.Fill(scenario.Words(), 6))
	const examples = "Examples: the folder of each run has its script. These come with the program: %s.\n"
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf(examples, strings.Join(names, ", ")), 0))
	return err
}

// ThreeCases runs the three cases for each protocol.
func ThreeCases(ctx context.Context, out io.Writer, o scenario.Options) ([]scenario.Outcome, error) {
	return casesOf(ctx, out, o, protocol.Names())
}

func casesOf(ctx context.Context, out io.Writer, o scenario.Options, protocols []string) ([]scenario.Outcome, error) {
	var outcomes []scenario.Outcome
	for _, name := range protocols {
		for _, kase := range Cases {
			o.Protocol = name
			outcome, err := Announced(ctx, out, o, kase)
			if err != nil {
				return outcomes, err
			}
			outcomes = append(outcomes, outcome)
		}
	}
	return outcomes, nil
}

// script is the name of a scenario's file, with the function that reads it.
type script struct {
	file string
	read func(string) ([]byte, error)
}

func (s script) text() ([]byte, error) {
	text, err := s.read(s.file)
	if err != nil {
		return nil, settings.Wrongf("scenario: %w", err)
	}
	return plaintext.Decode(text), nil
}

func shipped(name string) script {
	return script{path.Join("scenarios", name+".txt"), scenario.Scenarios.ReadFile}
}

func run(ctx context.Context, out io.Writer, w watched, s script) error {
	one := func() error {
		outcome, err := runOne(ctx, w.Options, s)
		if err != nil {
			return err
		}
		return conclude(out, []scenario.Outcome{outcome}, !w.Explain)
	}
	if !w.page {
		return one()
	}
	return besidePage(ctx, out, func(opened func(string)) error {
		w.Opened = opened
		return one()
	})
}

// besidePage calls run, and meanwhile serves a live page and prints its address. On a terminal, the
// page stays after the run until Ctrl-C, if a browser shows it.
func besidePage(ctx context.Context, out io.Writer, run func(opened func(string)) error) error {
	stayed := false
	page := lab.Beside{
		Ready: func(address string) {
			fmt.Fprintf(out, settings.Values{}.Spell("to watch it: %s/ (LIVE_PAGE=off: no page)\n\n"), address)
		},
		Trouble: func(err error) { fmt.Fprintf(out, "the page: %v\n", err) },
	}
	if terminal.On(out).Terminal() {
		page.Stay = func() {
			stayed = true
			fmt.Fprintln(out, "\nThe page stays open until you press Ctrl-C.")
		}
	}
	err := page.Serve(ctx, run)
	if exit := (exitError{}); stayed && errors.As(err, &exit) {
		return concluded{exit}
	}
	return err
}

func runOne(ctx context.Context, o scenario.Options, s script) (scenario.Outcome, error) {
	text, err := s.text()
	if err != nil {
		return scenario.Outcome{}, err
	}
	outcome, err := scenario.Run(ctx, o, s.file, text)
	if errors.Is(err, scenario.ErrScript) {
		return outcome, settings.WrongUse{Err: err}
	}
	if err == nil && outcome.Verdict != harness.Pass {
		leavePage(ctx, o.Progress, outcome)
	}
	return outcome, err
}

// leavePage writes a page that shows a run into the run's folder, if the run was recorded.
func leavePage(ctx context.Context, p scenario.Progress, o scenario.Outcome) {
	if !hasRecords(o) {
		return
	}
	page, err := lab.Export(context.WithoutCancel(ctx), o.Folder)
	if err != nil {
		p.Event(o.Took, fmt.Sprintf("page of this run: %v", err))
	}
	if page != "" {
		p.Event(o.Took, "see "+nearby(page))
	}
}

// hasRecords reports whether a run has flight records. Without them a page has nothing to
// show.
func hasRecords(o scenario.Outcome) bool {
	_, err := os.Stat(filepath.Join(o.Folder, harness.RecordFolder))
	return !errors.Is(err, fs.ErrNotExist)
}
