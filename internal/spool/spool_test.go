package spool

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// reader is the far end of an output. Tests use its fields only while the queue is idle or blocked.
type reader struct {
	text   strings.Builder
	resume chan struct{} // writes hang until it is closed; nil: they do not
	err    error
}

func (r *reader) Write(p []byte) (int, error) {
	if r.resume != nil {
		<-r.resume
	}
	if r.err != nil {
		return 0, r.err
	}
	return r.text.Write(p)
}

// loggers returns both kinds of queued logger.
var loggers = map[string]func(io.Writer, slog.Level) (*slog.Logger, Flush){
	"a process's stream": func(w io.Writer, level slog.Level) (*slog.Logger, Flush) {
		_, errs, _ := Streams(io.Discard, w)
		return TextLogger(errs, level), errs.(writer).queue.flush
	},
	"a user's logger": func(w io.Writer, level slog.Level) (*slog.Logger, Flush) { return Logger(TextLogger(w, level)) },
}

func TestAFullQueueDropsAndCounts(t *testing.T) {
	const lines = 20_000
	for name, logger := range loggers {
		for _, level := range []slog.Level{slog.LevelInfo, slog.LevelError} {
			synctest.Test(t, func(t *testing.T) {
				r := &reader{resume: make(chan struct{})}
				log, flush := logger(r, level)
				for i := range lines {
					log.With("node", "a").WithGroup("g").Error("line", "n", i)
				}
				began := time.Now()
				if flush(began.Add(Patience)); time.Since(began) != Patience {
					t.Errorf("%s: flush has waited %v, want %v", name, time.Since(began), Patience)
				}
				close(r.resume)
				flush(time.Now().Add(Patience))
				log.Error("afterwards")
				flush(time.Now().Add(Patience))
				got := strings.Split(strings.TrimSpace(r.text.String()), "\n")
				kept := len(got) - 2
				for i, line := range got[:kept] {
					if !strings.HasSuffix(line, fmt.Sprint("node=a g.n=", i)) {
						t.Fatalf("%s: line %d is %s", name, i, line)
					}
				}
				want := fmt.Sprint(`too slow" output=log lines=`, lines-kept)
				if kept < 3000 || !strings.HasSuffix(got[kept], want) || !strings.HasSuffix(got[kept+1], "afterwards") {
					t.Errorf("%s: %d lines and then %q, want %s and the next line", name, kept, got[kept:], want)
				}
			})
		}
	}
}

func TestFailedWritesAreReportedOnceAndCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, log := &reader{err: syscall.ENOSPC}, &reader{}
		out, _, _ := Streams(r, log)
		fmt.Fprint(out, "one\ntwo\n")
		fmt.Fprint(out, "three\n")
		synctest.Wait()
		r.err = nil
		fmt.Fprint(out, "four\n")
		fmt.Fprint(out, "five\n")
		synctest.Wait()
		said := strings.Split(strings.TrimSpace(log.text.String()), "\n")
		if r.text.String() != "four\nfive\n" || len(said) != 2 || !strings.Contains(said[0], syscall.ENOSPC.Error()) ||
			!strings.HasSuffix(said[1], `output="standard output" lines=3`) {
			t.Errorf("output %q, log %q", &r.text, said)
		}
	})
}

// The warning about a log that fails goes to that log.
func TestAFailingLogComesToRest(t *testing.T) {
	for name, logger := range loggers {
		synctest.Test(t, func(t *testing.T) {
			log, flush := logger(&reader{err: syscall.EPIPE}, slog.LevelInfo)
			log.Info("lost")
			began := time.Now()
			if flush(began.Add(Patience)); time.Since(began) > 0 {
				t.Errorf("%s: the queue is still busy", name)
			}
		})
	}
}

func TestALargeWriteArrivesWhole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &reader{}
		out, _, finish := Streams(r, io.Discard)
		want := "menu" + strings.Repeat("x", 2*capacity)
		fmt.Fprint(out, want[:4])
		fmt.Fprint(out, want[4:])
		if finish(t.Context()); r.text.String() != want {
			t.Errorf("%d bytes, want %d", r.text.Len(), len(want))
		}
	})
}

func TestStreamsToOneFileStayInOrder(t *testing.T) {
	path := filepath.Join(t.TempDir(), "terminal")
	stdout, err1 := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	stderr, err2 := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	out, errs, finish := Streams(stdout, stderr)
	for range 500 {
		fmt.Fprint(out, "o")
		fmt.Fprint(errs, "e")
	}
	finish(t.Context())
	text, err := os.ReadFile(path)
	if err = errors.Join(err, stdout.Close(), stderr.Close()); err != nil || string(text) != strings.Repeat("oe", 500) {
		t.Errorf("%.60s, %v", text, err)
	}
}

func TestNothingIsQueuedTwice(t *testing.T) {
	for name, logger := range loggers {
		log, _ := logger(io.Discard, slog.LevelInfo)
		if again, _ := Logger(log); again != log {
			t.Errorf("%s has got a second queue", name)
		}
	}
	out, _, _ := Streams(io.Discard, io.Discard)
	if again, _ := Output(out, nil); again != out {
		t.Error("standard output has got a second queue")
	}
}

// slowReader takes 70 ms for each write.
type slowReader struct{ text strings.Builder }

func (r *slowReader) Write(p []byte) (int, error) {
	<-time.After(70 * time.Millisecond)
	return r.text.Write(p)
}

func TestEachLineArrivesOrIsCounted(t *testing.T) {
	const lines = 1000
	for _, shared := range []bool{false, true} {
		for signalAt, complete := range map[time.Duration]bool{0: false, 10 * time.Second: false, time.Hour: true} {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), signalAt)
				defer cancel()
				stdout, stderr := new(slowReader), new(slowReader)
				if shared {
					stdout = stderr
				}
				out, errs, finish := Streams(stdout, stderr)
				for range lines / 2 {
					fmt.Fprintln(out, "#")
					fmt.Fprintln(errs, "#")
				}
				began := time.Now()
				finish(ctx)
				synctest.Wait()
				arrived, dropped := strings.Count(stderr.text.String(), "#"), 0
				if !shared {
					arrived += strings.Count(stdout.text.String(), "#")
				}
				for _, match := range regexp.MustCompile(`lines=(\d+)`).FindAllStringSubmatch(stderr.text.String(), -1) {
					count, _ := strconv.Atoi(match[1]) // it has only digits
					dropped += count
				}
				twice := arrived + dropped - lines // the writes in progress
				if twice < 0 || twice > 2 || complete != (dropped == 0) || time.Since(began) > signalAt+Patience {
					t.Errorf("shared: %t, signal at %v: %d lines arrive and %d are dropped, in %v",
						shared, signalAt, arrived, dropped, time.Since(began))
				}
			})
		}
	}
}
