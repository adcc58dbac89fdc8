// Package tasks implements the targets of magefile.go, such as the demo, the scenarios and
// the CI run.
//
// Targets take settings from the environment (see harness/tasks/settings) and from arguments.
// They print progress and tables, and return an error that carries the exit code.
package tasks

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"gossiprpc/harness"
	"gossiprpc/harness/choice"
	"gossiprpc/harness/exam"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/start"
	"gossiprpc/harness/tasks/terminal"
	"gossiprpc/harness/watch/lab"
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

// ExitStatus returns the exit code. Mage calls it.
func (e exitError) ExitStatus() int { return e.code }

func (e exitError) Unwrap() error { return e.error }

// concluded is the error of a target that had its result before Ctrl-C ended it. It keeps its exit
// code.
type concluded struct{ exitError }

// Ended returns a target's error. If Ctrl-C has interrupted the target, the error gets exit
// code 2, whatever the target has found.
func Ended(ctx context.Context, err error) error {
	if err == nil || ctx.Err() == nil || errors.As(err, new(concluded)) {
		return err
	}
	return exitError{exitUnknown, fmt.Errorf("interrupted, so any results above are partial: %w", err)}
}

// ExitStatus returns the exit code for a target's error.
func ExitStatus(err error) int {
	var coded interface{ ExitStatus() int }
	if errors.As(err, &coded) {
		return coded.ExitStatus()
	}
	return exitFailed
}

// Interruptible returns a context that ends at the first SIGINT or SIGTERM, or with mage. A second SIGINT ends the
// process at once. The caller must call stop.
func Interruptible() (ctx context.Context, stop func()) {
	interrupted, release := signal.NotifyContext(context.Background(), os.Interrupt)
	context.AfterFunc(interrupted, release)
	ctx, releaseTerm := signal.NotifyContext(interrupted, syscall.SIGTERM)
	start.EndWithMage(releaseTerm)
	return ctx, func() { releaseTerm(); release() }
}

// Failed returns an error with exit code 1.
func Failed(format string, args ...any) error {
	return exitError{exitFailed, fmt.Errorf(format, args...)}
}

// Unknown returns an error with exit code 2, for a check without a clear result.
func Unknown(format string, args ...any) error {
	return exitError{exitUnknown, fmt.Errorf(format, args...)}
}

// ReadOptions converts a target's settings to scenario options. Progress is written to out.
func ReadOptions(v settings.Values, out io.Writer) (scenario.Options, error) {
	if err := v.Refuse(out, v.Unused()); err != nil {
		return scenario.Options{}, err
	}
	if v.GaveWay != "" {
		fmt.Fprintln(out, v.GaveWay)
	}
	o, err := ClusterOptions(v, out)
	if err == nil {
		o.Runs, err = folderForRuns(v, out)
	}
	return o, err
}

// ClusterOptions is like [ReadOptions], but leaves the folder for the runs and the unused settings to the caller.
func ClusterOptions(v settings.Values, out io.Writer) (scenario.Options, error) {
	backend, err := PickBackend(v, out)
	if err != nil {
		return scenario.Options{}, err
	}
	o := scenario.DefaultOptions()
	o.Backend, o.Progress = backend, scenario.NewPrinter(out)
	d := v.Choice
	o.Protocol, o.Nodes, o.Speed, o.Timing, o.Key = d.Base(), v.Nodes, v.Speed, v.Intervals, v.Key
	o.Freshness, o.Detector, o.Agree, o.Alone = v.Freshness, v.Detector, v.Agree, v.Alone
	if v.Given("LOSS") && v.Loss > 0 {
		if o.Loss = v.Loss; !o.Holds("loss") {
			return o, v.Errorf("LOSS", "this cluster loses no messages, want BACKEND=sim or local, and no KEY or NODE")
		}
	}
	if v.Alone && !d.Foreign() {
		fmt.Fprintln(out, "no monitor and no provider: the nodes decide by themselves")
	}
	if v.Key != "" {
		fmt.Fprintln(out, "all processes share one key, and encrypt their calls")
	}
	o.Seed, o.Begin, o.Power = v.Seed, scenario.Begin(v.Begin), v.Power()
	return o, nil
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
	fmt.Fprintf(out, "nothing can be written here, so the run is kept in %s\n", folder)
	return folder, nil
}

// Read reads scenario options from an environment and from arguments, which are settings too.
func Read(target string, out io.Writer, environ []string, arguments ...string) (scenario.Options, error) {
	w, err := readWatched(target, out, environ, nil, arguments...)
	return w.Options, err
}

// watched is a scenario to run, perhaps with a web page that shows it live.
type watched struct {
	scenario.Options
	values settings.Values
	page   bool
}

// readWatched is like Read, and also decides whether there is a live page. It refuses the flags that a script
// ignores. The script is nil if the target runs several.
func readWatched(target string, out io.Writer, environ []string, script []byte, arguments ...string) (watched, error) {
	v, err := settings.Read(target, ForScript(environ, script), arguments...)
	if err != nil {
		return watched{}, err
	}
	if target == "scenario:all" || script != nil && !bytes.Contains(script, []byte("PROTOCOL")) {
		v.GaveWay = "" // the default protocol plays no part
	}
	o, err := ReadOptions(v, out)
	if err != nil {
		return watched{}, err
	}
	if target != "demo" && (!v.Given("LIVE_PAGE") || !v.Page) && !o.Alone { // the live page needs a monitor
		judged := script
		if target == "scenario:all" {
			judged = []byte("cluster $NODES $PROTOCOL") // its three scripts also run without a monitor
		}
		if o.Alone = JudgesItself(v, o, judged); o.Alone {
			fmt.Fprintln(out, v.Spell("the detector's own verdicts count; MONITOR=on lets a monitor judge"))
		}
	}
	o.Explain = !v.Details
	w, unused := watched{o, v, v.Page && follow(o)}, settings.Reasons{}
	if d, cluster, ok := o.Planned(script); ok {
		unused = v.Replaced(d, cluster)
	}
	unused.Add(script != nil && !bytes.Contains(script, []byte("BEGIN")), "BEGIN", "the script has no $BEGIN")
	unused.Add(v.Page && (!w.page || script == nil), "LIVE_PAGE", fmt.Sprintf("a page follows only one script, "+
		"in real time, with a monitor and up to %d nodes", lab.MostNodes))
	return w, v.Refuse(out, unused)
}

// JudgesItself reports whether a script runs without a monitor, because its detector gives verdicts of its own. That
// needs a detector that the user has written or chosen, and a script that runs without a monitor. MONITOR decides if
// it is set.
func JudgesItself(v settings.Values, o scenario.Options, script []byte) bool {
	_, cluster, ok := o.Planned(script)
	chosen := exam.Applies(cluster.Protocol) || cluster.Protocol.Decides() && v.Protocol.Decides()
	o.Alone = true
	possible := ok && cluster.Nodes <= settings.MostAlone && o.CheckMonitor("", script) == nil
	return chosen && possible && !v.Given("MONITOR")
}

// ForScript returns the settings for a script. Another system in its cluster line becomes the default of PROTOCOL,
// because that system needs a backend of its own.
func ForScript(environ []string, script []byte) []string {
	if args, _ := scenario.DefaultOptions().ClusterLine(script); args != nil {
		if d, err := choice.Parse(args[1]); err == nil && d.Foreign() {
			return append([]string{"PROTOCOL=" + d.Base()}, environ...)
		}
	}
	return environ
}

// follow prepares a cluster for a live page. It returns false if a page cannot show it, because it runs
// elsewhere, is not recorded or has no monitor.
func follow(o scenario.Options) bool {
	return o.Nodes <= lab.MostNodes && o.Holds(harness.Monitor) &&
		(o.Backend.Name() == "local" || Containers != nil && Containers.Follow(o.Backend))
}

// Settings prints all settings.
func Settings(out io.Writer) error {
	screen := terminal.On(out)
	fmt.Fprint(screen, "Set in the environment, as in SPEED=5 go tool mage demo:\n\n")
	screen.Table(settings.Table())
	_, err := fmt.Fprint(screen, "\nShares of messages may be written as 0.1 or 10%.\n")
	return err
}
