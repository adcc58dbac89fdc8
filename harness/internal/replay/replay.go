// Package replay replays the flight records of a run. It creates each process's state machine from
// the recorded settings, feeds it the recorded events, and checks that its effects are the same as
// the recorded ones. During a replay it can also find out what a node knew at a given time, and why
// the monitor gave a verdict.
//
// The input is a run's folder or a single record. The folder has a record for each life of a
// process, named records/<name>-<life>.rec.
//
// story.go writes a run's story when the run ends. A run without a story is replayed if its effects are still
// equal. Otherwise convert_events.go reconstructs the story from messages, reports and results.
package replay

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
)

// ErrDiffers is wrapped by the error if a machine's effects differ from the recorded ones. After
// any other error the result is unknown, or the record contradicts itself (see check_traffic.go).
var ErrDiffers = errors.New("not the effects that were recorded")

// Summary has the numbers of replayed processes and events.
type Summary struct {
	Processes int // each life of a process counts
	Events    int
}

// String returns a text such as "10 processes, 41,203 events".
func (s Summary) String() string {
	noun := "processes"
	if s.Processes == 1 {
		noun = "process"
	}
	return fmt.Sprintf("%s %s, %s events", thousands(s.Processes), noun, thousands(s.Events))
}

// Folder replays all records of a run. path is the run's folder or a single record. Folder reports
// records that end early. Its last line says that all effects are equal, or shows the first event
// whose effects differ.
func Folder(ctx context.Context, out io.Writer, path string) (Summary, error) {
	r, err := Open(path)
	if err != nil {
		return Summary{}, err
	}
	replayed := make([]outcome, len(r.lives))
	screen := terminal.On(out)
	out = screen
	var over atomic.Int32
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(runtime.GOMAXPROCS(0))
	for i, l := range r.lives {
		g.Go(func() (err error) {
			if replayed[i], err = l.check(ctx); err == nil {
				screen.NowAndThen(fmt.Sprintf("%d of %d processes played", over.Add(1), len(replayed)))
			}
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return Summary{}, fmt.Errorf("%d of %d processes were played: %w", over.Load(), len(replayed), err)
	}
	for _, file := range r.empty {
		fmt.Fprintf(out, "%s: cut short before its first event\n", file)
	}
	s := Summary{Processes: len(replayed)}
	var first *recording.Difference
	var of *processLifetime
	for i, p := range replayed {
		s.Events += p.events
		if text := ending(p.end); text != "" {
			fmt.Fprintf(out, "%s: %s\n", r.lives[i].file, text)
		}
		if d := p.differs; d != nil && (first == nil || d.Time.Add(of.ahead-r.lives[i].ahead).Before(first.Time)) {
			first, of = d, r.lives[i]
		}
	}
	if first == nil {
		fmt.Fprintf(out, "%s, all effects equal\n", s)
		return s, nil
	}
	return s, r.differs(out, of, first)
}

// outcome is the result of replaying one life.
type outcome struct {
	events  int
	end     recording.End
	differs *recording.Difference
}

func (l *processLifetime) check(ctx context.Context) (outcome, error) {
	var o outcome
	m, err := l.rebuild()
	if err != nil {
		return o, err
	}
	r, err := l.open()
	if err != nil {
		return o, err
	}
	defer r.close()
	sent := trafficCheck{self: l.header.Self, open: map[uint64]int{}}
	var miscounted error // reported last, because other rules may count other bytes
	for s, err := range recording.Play(r.Reader, m) {
		if errors.As(err, &o.differs) {
			return o, nil
		}
		if err != nil {
			return o, fmt.Errorf("%s: %w", l.file, err)
		}
		if err := sent.check(s); err != nil && miscounted == nil {
			miscounted = fmt.Errorf("%s, %w", l.file, err)
		}
		if o.events++; o.events%1024 == 0 && ctx.Err() != nil {
			return o, ctx.Err()
		}
	}
	o.end = r.End()
	return o, miscounted
}

// ending describes why a record ends early. It returns "" for normal ends, which include killed
// processes.
func ending(e recording.End) string {
	switch {
	case e.Torn:
		return "its last record was cut short and is left out"
	case e.Why != "":
		return "it ends before its process did: " + e.Why
	}
	return ""
}

// differs prints the first event whose effects differ, and returns the error.
func (r *Run) differs(out io.Writer, l *processLifetime, d *recording.Difference) error {
	w := bufio.NewWriter(out)
	fmt.Fprintf(w, "%s: event %s, at %s, has other effects now than when it was recorded\n  event: %s\n",
		l.file, thousands(d.Number), seconds(r.at(d.Time)-l.ahead), oneLine(d.Event))
	if len(d.Now) == 0 {
		fmt.Fprintln(w, "  now:   nothing")
	}
	for _, e := range d.Now {
		fmt.Fprintf(w, "  now:   %s\n", oneLine(e))
	}
	if err := w.Flush(); err != nil {
		return fmt.Errorf("print the difference in %s: %w", l.file, err)
	}
	if l.header.Edition < recording.Edition {
		shown := "what happened then"
		if !l.hasVerdicts && !exists(filepath.Join(r.folder, diaryName)) {
			shown = "its messages and reports, but its verdicts need that release or the run's folder"
		}
		return olderEditionError(fmt.Sprintf("an earlier release has made this run, and today's rules act otherwise from "+
			"event %d of %s on; why, at, open and export still show %s", d.Number, l.file, shown))
	}
	return fmt.Errorf("%s, event %d: %w", l.file, d.Number, ErrDiffers)
}

// olderEditionError is the [ErrDiffers] of a record from an earlier release.
type olderEditionError string

func (o olderEditionError) Error() string { return string(o) }
func (olderEditionError) Unwrap() error   { return ErrDiffers }

// oneLine formats an event or an effect. It prints the names of its types, from the outside in, and
// then its fields as JSON: Called Register {"Request":{"Node":"node3:5000"}}.
func oneLine(v any) string {
	var names strings.Builder
	for inner := v; inner != nil; {
		names.WriteString(reflect.TypeOf(inner).Name() + " ")
		switch outer := inner.(type) {
		case machine.Called:
			inner = outer.Request
		case machine.Call:
			inner = outer.Request
		case machine.Message:
			inner = outer.Message
		default:
			inner = nil
		}
	}
	if write, ok := v.(machine.Write); ok {
		v = struct {
			machine.Write
			Data string // as text; JSON would encode the bytes in base64
		}{write, string(write.Data)}
	}
	fields, err := json.Marshal(v)
	if err != nil {
		return fmt.Sprintf("%s%+v", names.String(), v)
	}
	return names.String() + string(fields)
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.3f s", d.Seconds()) }

// thousands formats 41203 as 41,203.
func thousands(n int) string {
	text := strconv.Itoa(n)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

func closeQuietly(f *os.File) { _ = f.Close() } // the error does not matter after reading
