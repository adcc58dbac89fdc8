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

// PlayDemo runs the three test cases one after the other in one cluster.
func PlayDemo(ctx context.Context, out io.Writer, v settings.Values) error {
	name, plot := "demo", "Three cases in one cluster: one node dies, two die at once, one of them comes\nback.\n\n"
	if v.Choice.Alone && v.Nodes < leastForThreeDeaths {
		name, plot = "revive", "One node dies, and comes back.\n\n"
	}
	if d := v.Choice; !d.Foreign() {
		plot = fmt.Sprintf(v.Spell("%d nodes, %s (PROTOCOL=%s).\nAll protocols: %s.\n%s"), v.Nodes, d.Protocol.Title,
			d.Base(), strings.Join(protocol.Choices(), ", "), plot)
	}
	s, err := shipped(name)
	if s.intro = plot; err != nil {
		return err
	}
	return s.run(ctx, out, v)
}

// leastForThreeDeaths is the size of the smallest demo without a monitor that has all three cases. More than half
// of the nodes must stay, or they declare nobody failed.
const leastForThreeDeaths = 6

// PlayScript runs the script that [ReadScript] finds.
func PlayScript(ctx context.Context, out io.Writer, in settings.Input, name string) (err error) {
	if name, in.Script, err = ReadScript(name); err != nil {
		return err
	}
	return in.Run(ctx, out, "scenario:run", script{file: name, text: in.Script}.run)
}

// ReadScript returns the file name and the text of a user's own file, or else of a script that comes with the project.
func ReadScript(name string) (file string, text []byte, err error) {
	info, err := os.Stat(name)
	if err == nil && !info.IsDir() || filepath.Ext(name) != "" || filepath.Base(name) != name {
		if text, err = os.ReadFile(name); err != nil {
			err = settings.Wrongf("scenario: %w", err)
		}
		return name, plaintext.Decode(text), err
	}
	s, err := shipped(name)
	return s.file, s.text, err
}

// PlayAll runs the three cases for the chosen protocol, or else for each gossip protocol, each in a new cluster.
func PlayAll(ctx context.Context, out io.Writer, v settings.Values) error {
	v.GaveWay = "" // the default protocol plays no part
	o, err := Prepare(ctx, out, v)
	if err != nil {
		return err
	}
	names := []string{o.Protocol}
	if d := v.Choice; !v.Given("PROTOCOL") {
		names = slices.DeleteFunc(protocol.Names(), func(name string) bool {
			d.Protocol, _ = protocol.ByName(name)
			err := d.Validate()
			if err != nil {
				fmt.Fprintf(out, "%s is left out: %v\n", name, err)
			}
			return err != nil
		})
	}
	outcomes, err := playEach(ctx, out, o, names, Cases)
	return errors.Join(conclude(out, outcomes, v.Details), err)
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
	return playEach(ctx, out, o, protocol.Names(), Cases)
}

// playEach runs some scripts that come with the project, with each of some protocols.
func playEach(ctx context.Context, out io.Writer, o scenario.Options, of, names []string) ([]scenario.Outcome, error) {
	var outcomes []scenario.Outcome
	for _, o.Protocol = range of {
		for _, name := range names {
			outcome, err := Announced(ctx, out, o, name)
			if err != nil {
				return outcomes, err
			}
			outcomes = append(outcomes, outcome)
		}
	}
	return outcomes, nil
}

type script struct {
	file  string
	text  []byte
	intro string // printed before the run
}

// shipped returns a script that comes with the project.
func shipped(name string) (s script, err error) {
	s.file = path.Join("scenarios", name+".txt")
	if s.text, err = scenario.Scenarios.ReadFile(s.file); err != nil {
		names, _, _ := scenario.Shipped()
		err = settings.Wrongf("%q is neither a file nor a script that comes with the program: %s", name,
			strings.Join(names, ", "))
	}
	return s, err
}

// run runs one script, with a live page if the plan has one and a page can follow the cluster.
func (s script) run(ctx context.Context, out io.Writer, v settings.Values) error {
	o, err := Prepare(ctx, out, v)
	if err != nil {
		return err
	}
	fmt.Fprint(out, s.intro)
	one := func(opened func(string)) error {
		o.Opened = opened
		outcome, err := runOne(ctx, o, s)
		if err != nil {
			return err
		}
		return conclude(out, []scenario.Outcome{outcome}, v.Details)
	}
	if v.Page && follow(o) {
		return besidePage(ctx, out, one)
	}
	if v.Page && v.Given("LIVE_PAGE") {
		fmt.Fprintf(out, "note: %s: a page needs real time, a monitor and up to %d nodes\n", v.Typed("LIVE_PAGE"),
			lab.MostNodes)
	}
	return one(nil)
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
	outcome, err := scenario.Run(ctx, o, s.file, s.text)
	if errors.Is(err, scenario.ErrScript) {
		return outcome, settings.WrongUse{Err: err}
	}
	if err == nil && outcome.Verdict != harness.Pass && hasRecords(outcome) {
		leavePage(ctx, o.Progress, outcome)
	}
	return outcome, err
}

// leavePage writes a page that shows a run into the run's folder.
func leavePage(ctx context.Context, p scenario.Progress, o scenario.Outcome) {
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
