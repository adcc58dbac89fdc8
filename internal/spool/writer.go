package spool

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"os"
	"reflect"
	"slices"
	"time"
)

// writer queues the writes to another writer.
type writer struct {
	to    io.Writer
	queue *queue
}

// Write never waits and never fails.
func (w writer) Write(p []byte) (int, error) {
	text := bytes.Clone(p)
	w.queue.put(entry{size: len(p), lines: max(1, bytes.Count(p, []byte("\n"))), deliver: func() error {
		_, err := w.to.Write(text)
		return err
	}})
	return len(p), nil
}

// Output returns a queued writer for standard output, which reports its losses to log. If w is queued already, Output
// returns w, and leaves flushing to its owner.
func Output(w io.Writer, log *slog.Logger) (io.Writer, Flush) {
	if _, queued := w.(writer); queued {
		return w, noFlush
	}
	q := &queue{name: "standard output", log: log}
	return writer{w, q}, q.flush
}

// Streams returns queued writers for the two streams of a process, which report their losses on stderr. If both are the
// same file, such as a terminal, they share a queue, so that their lines stay in order.
//
// The process must call finish before it ends. finish waits for the readers, but only for [Patience] once ctx has
// ended. It then logs how many lines it has dropped.
func Streams(stdout, stderr io.Writer) (out, errs io.Writer, finish func(ctx context.Context)) {
	log := &queue{name: "log"}
	errs = writer{stderr, log}
	log.log = TextLogger(errs, slog.LevelWarn)
	output := log
	if !sameFile(stdout, stderr) {
		output = &queue{name: "standard output", log: log.log}
	}
	return writer{stdout, output}, errs, func(ctx context.Context) {
		output.wait(ctx) // first, because it may log
		log.wait(ctx)
		deadline := time.Now().Add(Patience)
		// The log is abandoned first, so that it keeps the warning about the output.
		for _, q := range slices.Compact([]*queue{log, output}) {
			q.flush(deadline.Add(-warningTime))
			q.abandon()
		}
		log.flush(deadline)
	}
}

func sameFile(a, b io.Writer) bool {
	fileA, okA := a.(*os.File)
	fileB, okB := b.(*os.File)
	if !okA || !okB {
		return reflect.ValueOf(a).Comparable() && a == b
	}
	infoA, errA := fileA.Stat()
	infoB, errB := fileB.Stat()
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}
