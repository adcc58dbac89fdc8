package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/internal/chaos/hunt"
	"gossiprpc/harness/internal/chaos/small"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectorcheck"
)

// PlaySeeds injects random faults, drawn from SEED or SEEDS, and looks for a run in which the
// cluster breaks an invariant. A failing plan is shrunk and stored in the folder chaos of
// RUNS.
func PlaySeeds(ctx context.Context, out io.Writer, v settings.Values) error {
	d, err := searchedDetector(ctx, out, v)
	if err != nil {
		return err
	}
	d.Judges = v.Choice.Cluster().Judges
	return searched(hunt.Run(ctx, out, v.FirstSeed, v.LastSeed, d, filepath.Join(v.Runs, "chaos")))
}

// searchedDetector returns the detector to search for bugs in. A user's detector must first pass the checks of package
// exam.
func searchedDetector(ctx context.Context, out io.Writer, v settings.Values) (chaos.Detector, error) {
	d := chaos.Detector{Judges: harness.JudgesOf(v.Agree, false), Suspicion: v.Choice.Detector}
	if v.Given("PROTOCOL") {
		d.Protocol = v.Choice.Base()
	}
	p := catalog.DefaultParameters(v.Choice.Protocol)
	if err := detectorcheck.Admit(ctx, p, true); err != nil {
		return d, err
	}
	defect, err := detectorcheck.Diagnose(ctx, p, true)
	if defect.Name != "" {
		fmt.Fprintln(out, defect.Explanation)
	}
	return d, err
}

// ChaosReplay runs a plan that chaos has stored.
func ChaosReplay(out io.Writer, path string) error {
	failure, err := hunt.Replay(out, path)
	switch {
	case err != nil:
		return settings.WrongUse{Err: err}
	case failure != nil:
		return exitError{exitFailed, failure}
	}
	return nil
}

// searched returns the error of a chaos run. It sets exit code 1 if the run has found a bug.
func searched(err error) error {
	if errors.Is(err, chaos.ErrFound) {
		return exitError{exitFailed, err}
	}
	return err
}

// PlaySmall runs every short plan on every small cluster (PROTOCOL, SMALL_SIZES, STEPS,
// SEED).
func PlaySmall(ctx context.Context, out io.Writer, v settings.Values) error {
	d, err := searchedDetector(ctx, out, v)
	if err != nil {
		return err
	}
	if v.Given("NODES") {
		return settings.Wrongf("NODES=%d: chaos small takes SMALL_SIZES instead, such as SMALL_SIZES=1,2,3,4", v.Nodes)
	}
	o := small.Scope{Nodes: v.SmallSizes, Steps: v.Steps, Seed: v.Seed, Detector: d, Folder: filepath.Join(v.Runs, "chaos")}
	return searched(small.Run(ctx, out, o))
}
