// Package spool puts a bounded queue in front of a writer or a logger, so that a reader that hangs cannot stall a
// process.
//
// A write returns at once. A goroutine passes the queued writes on in order, and runs only while there are any. A full
// queue drops lines until it is empty again, and then logs how many it has dropped.
package spool

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

const (
	// Patience is how long an ending process waits for its queues.
	Patience = 2 * time.Second
	// warningTime is the last part of Patience, in which the log can say how many lines were dropped.
	warningTime = Patience / 4
	// capacity is the size of a queue in bytes. The last entry may exceed it, so that any single write fits.
	capacity = 1 << 20
	// entrySize is added to the size of each entry, so that tiny writes cannot take much more memory than capacity.
	entrySize = 64
)

// entry is a write or a log record.
type entry struct {
	deliver     func() error
	size, lines int
}

type queue struct {
	name string       // of the output, for warnings
	log  *slog.Logger // gets these warnings, and may lead back to this queue

	mu      sync.Mutex
	waiting []entry
	size    int
	writing int           // lines of the write in progress
	dropped int           // lines since the queue became full
	idle    chan struct{} // closed when the goroutine ends; nil while none runs

	// failed counts the lines of failed writes since the last good one. Only the goroutine uses it.
	failed int
}

func (q *queue) put(e entry) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.dropped > 0 || q.size >= capacity {
		q.dropped += e.lines
		return
	}
	q.waiting = append(q.waiting, e)
	q.size += e.size + entrySize
	if q.idle == nil {
		q.idle = make(chan struct{})
		go q.drain()
	}
}

func (q *queue) drain() {
	for e, ok := q.take(); ok; e, ok = q.take() {
		switch err := e.deliver(); {
		case err != nil && q.failed == 0:
			q.warn("cannot write, the process continues", "err", err)
			fallthrough
		case err != nil:
			q.failed += e.lines
		case q.failed > 0 && e.lines > 0:
			q.warn("lines were dropped because writes failed", "lines", q.failed)
			q.failed = 0
		}
	}
}

// take returns the next entry. If there is none, the goroutine must end.
func (q *queue) take() (e entry, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.writing = 0
	switch dropped := q.dropped; {
	case len(q.waiting) > 0:
		e, q.waiting[0] = q.waiting[0], entry{}
		q.waiting = q.waiting[1:]
		q.size -= e.size + entrySize
		q.writing = e.lines
		return e, true
	case dropped > 0:
		q.dropped = 0
		return entry{deliver: func() error {
			q.warn("lines were dropped because the reader was too slow", "lines", dropped)
			return nil
		}}, true
	}
	close(q.idle)
	q.waiting, q.idle = nil, nil
	return e, false
}

// warn logs a warning about the output. A log that shows only errors gets it as an error.
func (q *queue) warn(text, key string, value any) {
	ctx, level := context.Background(), slog.LevelWarn
	if !q.log.Enabled(ctx, level) {
		level = slog.LevelError
	}
	q.log.Log(ctx, level, text, "output", q.name, key, value)
}

// Flush waits until a queue is empty, or until the deadline. A write that hangs keeps its goroutine after that.
type Flush func(deadline time.Time)

func (q *queue) flush(deadline time.Time) {
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	q.wait(ctx)
}

// wait waits until the queue is empty, or until ctx ends.
func (q *queue) wait(ctx context.Context) {
	q.mu.Lock()
	idle := q.idle
	q.mu.Unlock()
	if idle == nil {
		return
	}
	select {
	case <-idle:
	case <-ctx.Done():
	}
}

// abandon drops the lines that have not been written, and logs their number. It includes those of the write in
// progress, of which a part may arrive.
func (q *queue) abandon() {
	q.mu.Lock()
	lines := q.writing + q.dropped
	for _, e := range q.waiting {
		lines += e.lines
	}
	q.waiting, q.size, q.writing, q.dropped = nil, 0, 0, 0
	q.mu.Unlock()
	if lines > 0 {
		q.warn("lines were dropped because the process ends", "lines", lines)
	}
}

func noFlush(time.Time) {}
