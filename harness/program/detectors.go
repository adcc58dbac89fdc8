package program

import (
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectors"
)

// extended is true if the program has detectors that the usual image lacks.
var extended bool

// Main runs gossiprpc with the arguments of this process, and returns the exit code. The detectors become protocols
// of all its commands.
func Main(chosen ...door.Kind) int {
	stuck := func(err error) { os.Exit(exitCode(err, os.Stderr)) } // nothing else stops a goroutine
	for _, k := range chosen {
		if err := add(watched(k, stuck)); err != nil {
			return exitCode(settings.WrongUse{Err: err}, os.Stderr)
		}
		extended = true
	}
	return run(commandLine(os.Args), os.Stdout, os.Stderr)
}

// add makes a detector a protocol of this program, unless another detector has its name.
func add(k door.Kind) error {
	if err := detectors.CheckFree(k.Name); err != nil {
		return err
	}
	return catalog.Add(k)
}

// stuckAfter is how many seconds a call of a detector may take.
const stuckAfter = 5

// watched returns a kind whose detectors call stuck, on another goroutine, if they do not return.
func watched(k door.Kind, stuck func(error)) door.Kind {
	inner := k.New
	if inner == nil {
		return k
	}
	k.New = func(n door.Node) door.Detector {
		w := &detectorWatchdog{}
		w.timer = time.AfterFunc(time.Hour, func() {
			// Single seconds are counted, so that a pause of the whole process counts as one.
			if w.seconds.Add(1) == stuckAfter {
				stuck(fmt.Errorf("detector %s on %s, seed %d: it has not returned for %d s",
					k.Name, n.Self, n.Seed, stuckAfter))
			} else if w.busy.Load() {
				w.timer.Reset(time.Second)
			}
		})
		defer w.watch()()
		if w.detector = inner(n); w.detector == nil {
			return nil
		}
		return w
	}
	return k
}

// detectorWatchdog times the calls of a detector.
type detectorWatchdog struct {
	detector door.Detector
	deadline time.Time
	timer    *time.Timer
	busy     atomic.Bool
	seconds  atomic.Int32 // of the present call
}

func (w *detectorWatchdog) watch() (done func()) {
	w.seconds.Store(0)
	w.busy.Store(true)
	w.timer.Reset(time.Second)
	return func() {
		w.busy.Store(false)
		w.timer.Stop()
	}
}

func (w *detectorWatchdog) Deadline() time.Time { return w.deadline }

func (w *detectorWatchdog) Step(now time.Time, e door.Event) []door.Effect {
	defer w.watch()()
	effects := w.detector.Step(now, e)
	w.deadline = w.detector.Deadline()
	return effects
}
