//nolint:revive // these functions only keep released names
package tasks

import (
	"context"
	"io"
	"path/filepath"

	"gossiprpc/harness"
	"gossiprpc/harness/choice"
	"gossiprpc/harness/faults"
	"gossiprpc/harness/faults/chaos"
	"gossiprpc/harness/grade"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks/settings"
)

// Deprecated: Use [settings.Input.Run] with the same target and command.
var (
	Demo       = forward("demo", PlayDemo)
	All        = forward("scenario:all", PlayAll)
	Extra      = forward("scenario:extra", PlayExtra)
	Chaos      = forward("chaos", PlaySeeds)
	ChaosSmall = forward("chaos:small", PlaySmall)
	Lab        = forward("lab", ServeLab)
)

func forward(target string, do settings.Command) func(context.Context, io.Writer, []string) error {
	return func(ctx context.Context, out io.Writer, environ []string) error {
		return settings.From(environ).Run(ctx, out, target, do)
	}
}

// Deprecated: Use [PlayScript].
func Script(ctx context.Context, out io.Writer, environ []string, name string) error {
	return PlayScript(ctx, out, settings.From(environ), name)
}

// Deprecated: Use [CheckOptions.Run].
func Check(ctx context.Context, out io.Writer, environ []string, o CheckOptions) error {
	return settings.From(environ).Run(ctx, out, "check", o.Run)
}

// Deprecated: Use [Class.Run].
func Grade(ctx context.Context, out io.Writer, environ []string, o grade.Options) error {
	return settings.From(environ).Run(ctx, out, "check", Class(o).Run)
}

// Deprecated: Use [Prepare].
func Read(target string, out io.Writer, environ []string, arguments ...string) (scenario.Options, error) {
	v, err := settings.Read(target, environ, arguments...)
	if err != nil {
		return scenario.Options{}, err
	}
	return ReadOptions(v, out)
}

// Deprecated: Use [Prepare].
func ReadOptions(v settings.Values, out io.Writer) (scenario.Options, error) {
	return byFields(Prepare, v, out)
}

// Deprecated: Use [OnBackend].
func ClusterOptions(v settings.Values, out io.Writer) (scenario.Options, error) {
	return byFields(OnBackend, v, out)
}

// Deprecated: Use [BackendOf].
func PickBackend(v settings.Values, out io.Writer) (harness.Backend, error) {
	return byFields(BackendOf, v, out)
}

// byFields rebuilds v.Choice from the deprecated fields, which older callers may have set, and then calls do.
func byFields[T any](
	do func(context.Context, io.Writer, settings.Values) (T, error), v settings.Values, out io.Writer,
) (none T, err error) {
	d := v.Choice
	d.Freshness, d.Detector, d.Agree, d.Alone, d.Folder = v.Freshness, v.Detector, v.Agree, v.Alone, v.Contestant
	if v.Node != d.Source {
		d, err = choice.ParseNode(v.Node, choice.Detector{Parameters: d.Parameters})
	}
	if v.Use(d); err == nil && v.Given("BACKEND") {
		err = v.ChooseBackend(d)
	}
	if err != nil {
		return none, settings.WrongUse{Err: err}
	}
	return do(context.Background(), out, v)
}

// Deprecated: Set [settings.Input.Script].
func ForScript(environ []string, script []byte) []string {
	if v, err := (settings.Input{Script: script}).Plan(""); err == nil && v.Foreign() {
		return append([]string{"PROTOCOL=" + v.Choice.Base()}, environ...)
	}
	return environ
}

// Hunt runs the seeds from first to last, and stores failing plans in the folder chaos of runs.
//
// Deprecated: Use [PlaySeeds].
func Hunt(ctx context.Context, out io.Writer, first, last uint64, agree bool, runs string) error {
	return searched(chaos.Run(ctx, out, first, last, faults.Detector{Agree: agree}, filepath.Join(runs, "chaos")))
}
