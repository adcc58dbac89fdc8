// Package commands implements the commands of gossiprpc that run clusters, such as the demo and the scenarios.
//
// Commands take values of harness/internal/commands/settings, print progress and tables, and return an error with the exit code.
package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/lab/server"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

// Exit codes of the targets.
const (
	exitFailed  = 1
	exitUnknown = 2 // also for wrong use, see settings.WrongUse
)

// exitError is an error with an exit code for mage.
type exitError struct {
	code int
	error
}

// ExitStatus returns the exit code. The program ends with it.
func (e exitError) ExitStatus() int { return e.code }

func (e exitError) Unwrap() error { return e.error }

// interruptedAfterResult marks the error of a target that already had its result when Ctrl-C ended it. [Ended] keeps
// its exit code.
type interruptedAfterResult struct{ exitError }

// keepExitCode marks a target's error as [interruptedAfterResult].
func keepExitCode(err error) error {
	if err == nil {
		return nil
	}
	return interruptedAfterResult{exitError{ExitStatus(err), err}}
}

// Ended returns a target's error. If Ctrl-C has interrupted the target, the error gets exit
// code 2, whatever the target has found.
func Ended(ctx context.Context, err error) error {
	if err == nil || ctx.Err() == nil || errors.As(err, new(interruptedAfterResult)) {
		return err
	}
	return exitError{exitUnknown, fmt.Errorf("interrupted, so any results above are partial: %w", err)}
}

// ExitStatus returns the exit code for a target's error. A file that cannot be written or read is no failed check.
func ExitStatus(err error) int {
	var coded interface{ ExitStatus() int }
	switch {
	case errors.As(err, &coded):
		return coded.ExitStatus()
	case errors.As(err, new(*fs.PathError)), errors.As(err, new(*os.LinkError)):
		return exitUnknown
	}
	return exitFailed
}

// Failed returns an error with exit code 1.
func Failed(format string, args ...any) error {
	return exitError{exitFailed, fmt.Errorf(format, args...)}
}

// Unknown returns an error with exit code 2, for a check without a clear result.
func Unknown(format string, args ...any) error {
	return exitError{exitUnknown, fmt.Errorf(format, args...)}
}

// Prepare returns the options of a command's runs, with their backend and folder. It prints the notes about the
// settings.
func Prepare(ctx context.Context, out io.Writer, v settings.Values) (scenario.Options, error) {
	if err := v.Note(out, v.Unused()); err != nil {
		return scenario.Options{}, err
	}
	if v.GaveWay != "" {
		fmt.Fprintln(out, v.GaveWay)
	}
	o, err := OnBackend(ctx, out, v)
	if err == nil {
		o.Runs, err = folderForRuns(v, out)
	}
	o.Explain = !v.Details
	return o, err
}

// OnBackend is like [Prepare], but leaves the folder and the notes to the caller.
func OnBackend(ctx context.Context, out io.Writer, v settings.Values) (o scenario.Options, err error) {
	o = v.Options()
	o.Progress = scenario.NewPrinter(out)
	switch o.Backend, err = BackendOf(ctx, out, v); {
	case err != nil:
		return o, err
	case o.Loss > 0 && !o.Holds("loss"):
		return o, v.Errorf("LOSS", "this cluster cannot drop messages; use BACKEND=sim, or local without KEY and NODE")
	case !o.Alone || v.Foreign():
	case v.Given("MONITOR") || catalog.StyleOf(v.Choice.Protocol) == catalog.Library:
		fmt.Fprintln(out, "There is no monitor or provider: the nodes decide who has failed.")
	default:
		fmt.Fprintln(out, v.Spell("The nodes decide who has failed (with MONITOR=on, a monitor does)."))
	}
	if v.Key != "" {
		fmt.Fprintln(out, "All processes authenticate and encrypt their calls with a shared key.")
	}
	return o, introducePython(out, v)
}

// folderForRuns returns the folder that RUNS names. Without a name it is in the working directory, or
// in a temporary folder if nothing can be written there.
func folderForRuns(v settings.Values, out io.Writer) (string, error) {
	if v.Given("RUNS") {
		return v.Runs, nil
	}
	place := v.Runs
	if _, err := os.Stat(place); err != nil {
		place = "."
	}
	probe, err := os.MkdirTemp(place, ".gossiprpc-")
	if err == nil {
		return v.Runs, os.Remove(probe)
	}
	folder, errTemp := os.MkdirTemp("", "gossiprpc-runs-")
	if errTemp != nil {
		return "", errors.Join(err, errTemp)
	}
	fmt.Fprintf(out, "Logs go to %s, because the usual folder is not writable: %v\n", folder, err)
	return folder, nil
}

// follow prepares the backend for the live web UI. It returns false if the cluster is too large, has no monitor, or
// its flight records cannot be read during the run.
func follow(o scenario.Options) bool {
	return o.Nodes <= server.MostNodes && o.Holds(harness.Monitor) &&
		(o.Backend.Name() == "local" || Containers != nil && Containers.Follow(o.Backend))
}

// Settings prints all settings.
func Settings(out io.Writer) error {
	screen := terminal.On(out)
	fmt.Fprint(screen, "Set in the environment, as in SPEED=5 go tool mage demo.\n")
	settings.List(screen)
	_, err := fmt.Fprint(screen, "\nFractions may be written as 0.1 or 10%.\n"+
		"A default such as \"1; 5 for dev soak\" means 5 for that target, and 1 for the others.\n"+
		"A target that starts a cluster prints a note if you set one that it ignores.\n"+
		"The commands of gossiprpc, such as compare, measure and check, read the same variables.\n"+
		"compare, advise and lab have further defaults of their own: see their --help-all.\n")
	return err
}
