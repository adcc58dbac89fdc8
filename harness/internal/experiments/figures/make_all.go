package figures

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/backend/image"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

// MakeAll is the target figures: it makes all figures.
func MakeAll(ctx context.Context, out io.Writer, v settings.Values) error {
	return Make(ctx, out, read(v))
}

// MakeReport is the target figures:report: it makes only the figures of the original's report.
func MakeReport(ctx context.Context, out io.Writer, v settings.Values) error {
	return read(v).withCases(ctx, terminal.On(out), nil, func(bool) error { return nil })
}

// MakeReal is the target figures:real. It runs the test cases with real processes, and compares
// them with simulated ones.
func MakeReal(ctx context.Context, out io.Writer, v settings.Values) error {
	o, err := readReal(v)
	if b, ok := o.Backend.(*docker.Backend); ok {
		err = cmp.Or(b.Available(ctx), image.Current(ctx, image.Recipe{Dir: ".", Tag: v.Image, Out: out}))
	}
	if err != nil {
		return err
	}
	return Real(ctx, out, o)
}

func readReal(v settings.Values) (RealOptions, error) {
	o := RealOptions{
		Options: read(v), Protocols: protocol.Names(), Cases: v.Cases, Nodes: v.Sizes, Repeat: v.Repeat,
		Simulated: 40, Begin: scenario.AtRest,
	}
	if v.Begin != "" {
		o.Begin = scenario.Begin(v.Begin)
	}
	if v.Given("PROTOCOL") {
		o.Protocols = []string{v.Choice.Protocol.Name}
	}
	if v.Given("NODES") {
		o.Nodes = []int{v.Nodes}
	}
	switch v.Backend {
	case "local":
		o.Backend = &local.Backend{}
	case "docker":
		o.Backend = &docker.Backend{Image: v.Image, Prefix: v.Prefix}
	default:
		return o, settings.Wrongf("BACKEND=%s: figures:real wants real processes, docker or local", v.Backend)
	}
	return o, nil
}

// MakeLarge is the target figures:large: it writes large.csv into the figures' folder.
func MakeLarge(ctx context.Context, out io.Writer, v settings.Values) error {
	if err := os.MkdirAll(v.Figures, 0o755); err != nil {
		return err
	}
	if err := read(v).measureLarge(ctx, terminal.On(out)); err != nil {
		return err
	}
	fmt.Fprintf(out, "kept in %s; the target figures draws it\n",
		filepath.Join(v.Figures, "large.csv"))
	return nil
}
