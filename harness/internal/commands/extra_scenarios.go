package commands

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

// PlayExtra runs all scripts except the three cases and the demo, with one protocol.
func PlayExtra(ctx context.Context, out io.Writer, v settings.Values) error {
	o, err := Prepare(ctx, out, v)
	if err != nil {
		return err
	}
	names, err := OtherScripts(out, o)
	if err != nil {
		return err
	}
	if v.PythonNodes != "" {
		names = scriptsForPython(out, v, o, names)
	}
	return runEach(ctx, out, v, o, []string{o.Protocol}, names)
}

// OtherScripts returns the names of the scripts that [PlayExtra] runs. It prints those that cannot run.
func OtherScripts(out io.Writer, o scenario.Options) (names []string, err error) {
	all, texts, err := scenario.Shipped()
	for i, name := range all {
		switch {
		case name == "demo" || slices.Contains(Cases, name):
		case skips(texts[i], o):
			fmt.Fprintf(out, "%s: skipped, because it needs features that this cluster lacks on %s\n", name, o.Backend.Name())
		case !fitsDetector(texts[i], o):
			fmt.Fprintf(out, "%s: skipped, because %s cannot run its cluster line\n", name, o.Protocol)
		case o.CheckLines(name, []byte(texts[i])) != nil:
			fmt.Fprintf(out, "%s: skipped, because it needs a monitor\n", name)
		case o.CheckSignals(name, []byte(texts[i])) != nil:
			fmt.Fprintf(out, "%s: skipped, because it needs Unix signals\n", name)
		default:
			names = append(names, name)
		}
	}
	return names, err
}

// skips reports whether a script skips itself on the chosen backend.
func skips(script string, o scenario.Options) bool {
	return syntax.Parse([]byte(script)).Assume(syntax.FactsOf(o.Holds)).Skips()
}

// fitsDetector reports whether the chosen detector uses the options of a script's cluster line.
func fitsDetector(script string, o scenario.Options) bool {
	cluster, ok := o.Planned([]byte(script))
	cluster.AnyDetector = false
	return ok && cluster.CheckLine() == nil
}

// Announced runs a script that comes with the project. It prints the script's name before and the
// verdict after it.
func Announced(ctx context.Context, out io.Writer, o scenario.Options, name string) (scenario.Outcome, error) {
	s, err := shipped(name)
	if err := cmp.Or(ctx.Err(), err); err != nil {
		return scenario.Outcome{}, err
	}
	cluster, _ := o.Planned(s.text)
	o.Nodes = cmp.Or(cluster.Nodes, o.Nodes)
	fmt.Fprintf(out, "\n%s, %s, %d nodes, speed %g, %s\n", name, o.Protocol, o.Nodes, o.Speed, o.Backend.Name())
	outcome, err := runOne(ctx, o, s)
	if err == nil && interrupted(ctx, outcome) {
		return outcome, ctx.Err()
	}
	if err == nil {
		fmt.Fprintln(out, PaintVerdict(terminal.On(out), outcome.Verdict))
	}
	return outcome, err
}
