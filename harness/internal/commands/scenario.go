package commands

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

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/lab/server"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/textfile"
)

// Cases are the scenarios for the original's three test cases.
var Cases = []string{"single", "simultaneous", "revive"}

// PlayDemo runs the three test cases one after the other in one cluster.
func PlayDemo(ctx context.Context, out io.Writer, v settings.Values) error {
	name, plot := "demo", "Three cases in one cluster: one node dies, two die at once, one of them comes\nback.\n\n"
	if v.Choice.Alone() && v.Nodes < leastForThreeDeaths {
		name, plot = "revive", "One node dies, and comes back.\n\n"
	}
	if d := v.Choice; !d.Foreign() {
		others := slices.DeleteFunc(catalog.Choices(), func(name string) bool { return name == d.Base() })
		plot = fmt.Sprintf(v.Spell("%d nodes, %s (PROTOCOL=%s).\nYou can also try: %s.\n%s"), v.Nodes, d.Protocol.Title,
			d.Base(), strings.Join(others, ", "), plot)
	}
	s, err := shipped(name)
	if err != nil {
		return err
	}
	s.intro, s.command, s.target = plot, "demo", "demo"
	return s.run(ctx, out, v)
}

// leastForThreeDeaths is the size of the smallest demo without a monitor that has all three cases. More than half
// of the nodes must stay, or they declare nobody failed.
const leastForThreeDeaths = 6

// PlayScript runs the script that [ReadScript] finds.
func PlayScript(ctx context.Context, out io.Writer, in settings.Input, name string) error {
	file, text, err := ReadScript(name)
	if err != nil {
		// Run also removes the previous report.
		return in.Run(ctx, out, "scenario:run", func(context.Context, io.Writer, settings.Values) error { return err })
	}
	in.Script = text
	s := script{file: file, text: text}
	s.command, s.target = "scenario "+commandhint.Path(name), "scenario:run "+commandhint.Path(name)
	if name == "demo" {
		return in.Run(ctx, out, "scenario:demo", s.run)
	}
	return in.Run(ctx, out, "scenario:run", s.run)
}

// ReadScript returns the file name and the text of a user's own file, or else of a script that comes with the project.
func ReadScript(name string) (file string, text []byte, err error) {
	info, err := os.Stat(name)
	if err == nil && !info.IsDir() || filepath.Ext(name) != "" || filepath.Base(name) != name {
		if text, err = readScriptFile(name); err != nil {
			err = settings.Wrongf("scenario: %w", err)
		}
		return name, textfile.Decode(text), err
	}
	s, err := shipped(name)
	return s.file, s.text, err
}

// maxScriptBytes limits a script with its embedded files. A run of 30 MB of commands takes 6 GB of memory.
const maxScriptBytes = 16 << 20

// readScriptFile reads a file, which may be a pipe, up to the limit.
func readScriptFile(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxScriptBytes+1))
	if len(text) > maxScriptBytes {
		return nil, fmt.Errorf("%s is too large, want a script of at most %d MiB", name, maxScriptBytes>>20)
	}
	return text, err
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
			d.Protocol, _ = catalog.ByName(name)
			err := d.Validate()
			if err != nil {
				fmt.Fprintf(out, "%s is skipped: %v\n", name, err)
			}
			return err != nil
		})
	}
	return runEach(ctx, out, v, o, names, Cases)
}

// Words prints an explanation of the script language.
func Words(out io.Writer) error {
	names, _, err := scenario.Shipped()
	screen := terminal.On(out).Bounded()
	fmt.Fprintf(screen, "The commands of scenario scripts:\n\n%s\n", screen.Fill(scenario.Words(), 6))
	const examples = "Built-in scripts: %s. To read one, run it with --backend sim, and open script.txt in its log " +
		"folder. The comment at its top says what it tests.\n"
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf(examples, strings.Join(names, ", ")), 0))
	return err
}

// ThreeCases runs the three cases for each protocol, one at a time.
func ThreeCases(ctx context.Context, out io.Writer, o scenario.Options) ([]scenario.Outcome, error) {
	var outcomes []scenario.Outcome
	for _, o.Protocol = range protocol.Names() {
		for _, name := range Cases {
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

	command, target string // the gossiprpc command and the mage target that repeat the script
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

// run runs one script. It also serves the live web UI, if that is enabled and can show the cluster.
func (s script) run(ctx context.Context, out io.Writer, v settings.Values) error {
	screen := terminal.On(out) // shared with the progress, so that other output erases its live line
	o, err := Prepare(ctx, screen, v)
	if err != nil {
		return err
	}
	fmt.Fprint(screen, s.intro)
	noteOriginalsBug(screen, v, o, s)
	if v.Page && follow(o) {
		return besidePage(ctx, screen, func(address string, opened func(string)) error {
			o.Opened = opened
			return s.runAndReport(ctx, screen, v, o, address)
		})
	}
	if v.Page && v.Given("LIVE_PAGE") {
		why := fmt.Sprintf("the live web UI needs real processes, a monitor and at most %d nodes", server.MostNodes)
		if err := v.NoteOne(screen, "LIVE_PAGE", why); err != nil {
			return err
		}
	}
	return s.runAndReport(ctx, screen, v, o, "")
}

// runAndReport runs the script and reports its result. page is the address of the web UI, or "".
func (s script) runAndReport(ctx context.Context, out io.Writer, v settings.Values, o scenario.Options, page string) error {
	kept := false
	if v.KeepCluster && o.Backend.Name() != "sim" {
		o.Hold = func(c harness.Cluster, verdict harness.Verdict, reasons []string) {
			kept = true
			keptCluster{c, verdict, reasons, page, o.Backend.Name(), s.text}.hold(ctx, terminal.On(out))
		}
	}
	outcome, err := runOne(ctx, o, s)
	if err != nil {
		return err
	}
	err = report(out, v, []finishedRun{{outcome, repeatSettings(v, outcome).Command(s.command, s.target)}}, nil)
	if kept {
		return keepExitCode(err)
	}
	return err
}

// besidePage serves the live web UI while it calls run. If the output is a terminal and a browser is connected, it
// keeps serving after the run, until Ctrl-C.
func besidePage(ctx context.Context, out io.Writer, run func(address string, opened func(string)) error) error {
	stayed, url := false, ""
	page := server.LivePage{
		Ready: func(address string) {
			url = address + "/"
			fmt.Fprintf(out, settings.Values{}.Spell("Open %s to watch it (LIVE_PAGE=off disables this).\n\n"), url)
		},
		Trouble: func(err error) { fmt.Fprintf(out, "the web UI has failed: %v\n", err) },
	}
	if terminal.On(out).Terminal() {
		page.Stay = func() {
			stayed = true
			fmt.Fprintln(out, "\nThe web UI stays open until you press Ctrl-C.")
		}
	}
	err := page.Serve(ctx, func(opened func(string)) error { return run(url, opened) })
	if stayed {
		return keepExitCode(err)
	}
	return err
}

func runOne(ctx context.Context, o scenario.Options, s script) (scenario.Outcome, error) {
	outcome, err := scenario.Run(ctx, o, s.file, s.text)
	if errors.Is(err, scenario.ErrScript) {
		return outcome, settings.WrongUse{Err: err}
	}
	if err == nil && outcome.Verdict != harness.Pass && !interrupted(ctx, outcome) && hasRecords(outcome) {
		leavePage(ctx, o.Progress, outcome)
	}
	return outcome, err
}

// interrupted reports whether Ctrl-C has left a run without a result. A run that had already failed keeps its result.
func interrupted(ctx context.Context, o scenario.Outcome) bool {
	return ctx.Err() != nil && o.Verdict == harness.Unknown
}

// leavePage exports a run as an HTML file in the run's folder.
func leavePage(ctx context.Context, p scenario.Progress, o scenario.Outcome) {
	page, err := server.Export(context.WithoutCancel(ctx), o.Folder)
	if err != nil {
		p.Event(o.Took, fmt.Sprintf("cannot export this run as an HTML file: %v", err))
	}
	if page != "" {
		p.Event(o.Took, "replay for a browser: "+nearby(page))
	}
}

// hasRecords reports whether a run has flight records. Without them a page has nothing to
// show.
func hasRecords(o scenario.Outcome) bool {
	_, err := os.Stat(filepath.Join(o.Folder, harness.RecordFolder))
	return !errors.Is(err, fs.ErrNotExist)
}
