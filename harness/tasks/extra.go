package tasks

import (
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks/terminal"
)

// Extra runs all scripts except the three cases and the demo, with one protocol.
func Extra(ctx context.Context, out io.Writer, environ []string) error {
	o, err := Read("scenario:extra", out, environ)
	if err != nil {
		return err
	}
	names, err := OtherScripts(out, o)
	if err != nil {
		return err
	}
	var outcomes []scenario.Outcome
	for _, name := range names {
		outcome, err := Announced(ctx, out, o, name)
		if err != nil {
			return concludeAfter(out, outcomes, !o.Explain, err)
		}
		outcomes = append(outcomes, outcome)
	}
	return conclude(out, outcomes, !o.Explain)
}

// OtherScripts returns the names of the scripts that Extra runs. It prints those that the backend
// cannot run.
func OtherScripts(out io.Writer, o scenario.Options) ([]string, error) {
	files, err := scenario.Scenarios.ReadDir("scenarios")
	if err != nil {
		return nil, err
	}
	var names []string
	for _, file := range files {
		name := strings.TrimSuffix(file.Name(), ".txt")
		if name == "demo" || slices.Contains(Cases, name) {
			continue
		}
		text, err := scenario.Scenarios.ReadFile(path.Join("scenarios", file.Name()))
		if err != nil {
			return nil, err
		}
		if skips(string(text), o) {
			fmt.Fprintf(out, "\n%s: skipped, as the script says for this cluster on %s\n", name, o.Backend.Name())
			continue
		}
		if o.CheckMonitor(name, text) != nil {
			fmt.Fprintf(out, "\n%s: skipped, as it needs a monitor\n", name)
			continue
		}
		names = append(names, name)
	}
	return names, nil
}

// skips reports whether a script skips a backend, by its name or for what it cannot do.
func skips(script string, o scenario.Options) bool {
	conditions := []string{o.Backend.Name()}
	for _, word := range []string{"partition", "cut", "loss", "unplug", harness.Monitor} {
		if !o.Holds(word) {
			conditions = append(conditions, "!"+word)
		}
	}
	return slices.ContainsFunc(conditions, func(c string) bool { return strings.Contains(script, "\n["+c+"] skip ") })
}

// Announced runs a script that comes with the project. It prints the script's name before and the
// verdict after it.
func Announced(ctx context.Context, out io.Writer, o scenario.Options, name string) (scenario.Outcome, error) {
	if ctx.Err() != nil {
		return scenario.Outcome{}, ctx.Err()
	}
	fmt.Fprintf(out, "\n%s, %s, %d nodes, speed %g, %s\n", name, o.Protocol, o.Nodes, o.Speed, o.Backend.Name())
	outcome, err := runOne(ctx, o, shipped(name))
	if err == nil {
		fmt.Fprintln(out, PaintVerdict(terminal.On(out), outcome.Verdict))
	}
	return outcome, err
}
