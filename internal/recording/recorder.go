package recording

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"gossiprpc/internal/machine"
)

// Recorder is a machine that records another one. Like any machine, it may be used by one goroutine
// only.
type Recorder struct {
	machine machine.Machine
	to      io.Writer
	limit   int64
	size    int64 // written so far
	chain   uint32
	done    bool
	err     error

	events  coder
	frame   []byte
	effects effectHash

	before     time.Time     // time of the last event; zero: none yet
	wall       int64         // wall-clock time of the last event, Unix nanoseconds
	ahead      time.Duration // lead of the wall clock, see machine.WallClock
	zone       string
	zoneOffset int
}

// Wrap returns a machine that does what m does, and records it to w. It writes the header at once,
// and each record with one Write, which must not block. Recording stops after a failed Write, and
// before w has more than limit bytes (0: no limit). The machine goes on all the same.
func Wrap(m machine.Machine, w io.Writer, h Header, limit int64) *Recorder {
	r := &Recorder{
		machine: m, to: w, limit: limit, events: coder{names: newNameTable()},
		wall: h.Started.UnixNano(), zone: h.Zone, zoneOffset: h.Offset,
	}
	text, err := json.Marshal(h)
	if err != nil {
		r.done, r.err = true, fmt.Errorf("header: %w", err)
		return r
	}
	r.frame, r.chain = appendFrame(prologue(), text, 0)
	r.put()
	return r
}

// Step implements [machine.Machine]. When the recording ends early, Step adds a log line to the
// effects.
func (r *Recorder) Step(now time.Time, ev machine.Event) []machine.Effect {
	if clock, ok := ev.(machine.WallClock); ok {
		r.ahead = clock.Ahead // written with the next record
		return r.machine.Step(now, ev)
	}
	if r.done {
		return r.machine.Step(now, ev)
	}
	failed := r.note(now, ev) // before the step, which may change the event
	effects := r.machine.Step(now, ev)
	failed = errors.Join(failed, r.effects.add(effects))
	if failed == nil {
		r.events.four(&r.effects.sum)
		if verdicts := verdictsIn(effects); verdicts != nil {
			list(&r.events, &verdicts, (*coder).verdict)
		}
		r.record()
	} else {
		r.err = failed
		r.End(failed.Error())
	}
	if r.done {
		effects = append(effects, r.farewell())
	}
	return effects
}

func (r *Recorder) farewell() machine.Effect {
	why := LimitReached
	if r.err != nil {
		why = r.err.Error()
	}
	return machine.Log{Level: machine.Warn, Text: "recording stopped, the process continues", Fields: []machine.Field{
		{Key: "why", Value: why}, {Key: "bytes", Value: strconv.FormatInt(r.size, 10)},
	}}
}

// Deadline implements [machine.Machine].
func (r *Recorder) Deadline() (time.Time, bool) { return r.machine.Deadline() }

// note encodes a record without its effects.
func (r *Recorder) note(now time.Time, ev machine.Event) error {
	c := &r.events
	c.at = 0
	e := entry{kind: c.kindOf(events, ev), event: ev}
	if e.kind == last {
		return fmt.Errorf("the format has no event of type %T", ev)
	}
	if zone, offset := now.Zone(); zone != r.zone || offset != r.zoneOffset {
		e.kind |= zoneChanged
		e.zone, e.offset = zone, int32(offset)
		r.zone, r.zoneOffset = zone, offset
	}
	if !r.before.IsZero() {
		e.passed = int64(now.Sub(r.before))
	}
	wall := now.Add(r.ahead).UnixNano()
	e.shift = wall - r.wall - e.passed
	r.before, r.wall = now, wall
	c.entry(&e)
	return c.err
}

// record writes the encoded record, if the limit leaves room for it and for the last record.
func (r *Recorder) record() {
	frame, chain := appendFrame(r.frame[:0], r.events.buf[:r.events.at], r.chain)
	if r.limit > 0 && r.size+int64(len(frame)+limitFrame) > r.limit {
		r.End(LimitReached)
		return
	}
	r.frame, r.chain = frame, chain
	r.put()
}

// LimitReached is the reason with which a recording ends at its size limit.
const LimitReached = "its limit is reached"

// limitFrame is the size of a last record with this reason.
var limitFrame = len(lastFrame(LimitReached, 0))

// End writes the last record, after which nothing is written. why is the reason if the recording
// ends before its process does, and empty if the process ended in good order.
func (r *Recorder) End(why string) {
	if r.done {
		return
	}
	r.frame = lastFrame(why, r.chain)
	r.put()
	r.done = true
}

// lastFrame returns the frame that ends a recording. chain is the checksum of the frame before it.
func lastFrame(why string, chain uint32) []byte {
	c := coder{}
	c.entry(&entry{kind: last, why: why})
	frame, _ := appendFrame(nil, c.buf[:c.at], chain)
	return frame
}

func (r *Recorder) put() {
	n, err := r.to.Write(r.frame)
	r.size += int64(n)
	if err != nil {
		r.done, r.err = true, errors.Join(r.err, err)
	}
}

// Err returns the error that ended the recording. Reaching the limit is not an error.
func (r *Recorder) Err() error { return r.err }
