package recording

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"
	"time"

	"gossiprpc/internal/machine"
)

// Record is an event as it was recorded.
type Record struct {
	Number int   // from 1
	Offset int64 // of the record, in the file
	// Time is the wall clock's time of the first event, plus the monotonic time since then.
	Time    time.Time
	Ahead   time.Duration // how far the wall clock was ahead of Time
	Uptime  time.Duration // since the first event, monotonic
	Event   machine.Event
	Effects uint32 // running hash of all effects, up to this step
	// Verdicts are those that the process gave in this step. See [Reader.HasVerdicts].
	Verdicts []machine.Verdict
}

// Reader reads a recording. Only one goroutine may use it.
type Reader struct {
	Header Header
	// HasVerdicts is false for the earlier versions of the format, whose records have only events.
	HasVerdicts bool

	frames frameReader
	coder  coder
	number int
	now    int64 // of the last event, as in [Record.Time], Unix nanoseconds
	ahead  int64
	uptime int64
	end    End
}

// End describes how a recording ends.
type End struct {
	Proper bool   // there is a last record; false: the process was killed, or still runs
	Why    string // reason in the last record; empty: the process ended in good order
	Torn   bool   // the last record was cut short, and is left out
}

// ErrNoHeader is returned for a file that ends within its header, as after a kill at the very
// start.
var ErrNoHeader = errors.New("recording without a whole header")

// NewReader reads the header of a recording, and returns a Reader for its events.
func NewReader(r io.Reader) (*Reader, error) {
	buffered := bufio.NewReader(r)
	head := make([]byte, len(magic)+1)
	n, err := io.ReadFull(buffered, head)
	switch {
	case !strings.HasPrefix(magic, string(head[:min(n, len(magic))])):
		return nil, fmt.Errorf("%w: it does not begin as a recording does", ErrDamaged)
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return nil, ErrNoHeader
	case err != nil:
		return nil, err
	}
	v := head[len(magic)]
	if v < 1 || v > version {
		return nil, fmt.Errorf("recording of version %d: want version 1 to %d", v, version)
	}
	rd := &Reader{frames: frameReader{r: buffered, offset: int64(len(head))}, coder: coder{
		reading: true, names: &nameTable{}, first: v == 1,
	}}
	rd.HasVerdicts = v >= 5
	text, _, err := rd.frames.next()
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return nil, ErrNoHeader
	case err != nil:
		return nil, err
	}
	if err := json.Unmarshal(text, &rd.Header); err != nil {
		return nil, fmt.Errorf("%w: header: %w", ErrDamaged, err)
	}
	rd.now = rd.Header.Started.UnixNano()
	rd.coder.zone = location(rd.Header.Zone, rd.Header.Offset)
	return rd, nil
}

func location(name string, offset int) *time.Location {
	if name == "UTC" && offset == 0 {
		return time.UTC
	}
	return time.FixedZone(name, offset)
}

// Next returns the next event. After the last one it returns io.EOF, and [Reader.End] describes how
// the recording ends. An error that wraps [ErrDamaged] has the offset of the damage.
func (r *Reader) Next() (Record, error) {
	if r.end.Proper || r.end.Torn {
		return Record{}, io.EOF
	}
	payload, at, err := r.frames.next()
	if errors.Is(err, io.ErrUnexpectedEOF) {
		r.end.Torn = true
		return Record{}, io.EOF
	}
	if err != nil {
		return Record{}, err
	}
	c := &r.coder
	c.buf, c.at, c.entries = payload, 0, 0
	var e entry
	c.entry(&e)
	if e.kind == last {
		return Record{}, r.last(at, e.why)
	}
	r.number++
	r.uptime += e.passed
	r.now += e.passed
	if r.number == 1 {
		r.now += e.shift
	} else {
		r.ahead += e.shift
	}
	if r.now < 0 || r.now+r.ahead < 0 {
		c.fail(errors.New("a time before 1970 or after 2262"))
	}
	rec := Record{Number: r.number, Offset: at, Event: e.event}
	if c.four(&rec.Effects); r.HasVerdicts && c.at < len(c.buf) {
		list(c, &rec.Verdicts, (*coder).verdict)
	}
	if err := r.checkEnd(at); err != nil {
		return Record{}, err
	}
	rec.Time = time.Unix(0, r.now).In(c.zone)
	rec.Ahead, rec.Uptime = time.Duration(r.ahead), time.Duration(r.uptime)
	return rec, nil
}

// Grown lets Next read records that were written after it returned io.EOF, because the recording's
// process was still running.
func (r *Reader) Grown() { r.end.Torn = false }

// All yields the remaining events. The last pair has an error if the recording is damaged.
func (r *Reader) All() iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		for {
			rec, err := r.Next()
			if errors.Is(err, io.EOF) || !yield(rec, err) || err != nil {
				return
			}
		}
	}
}

func (r *Reader) last(at int64, why string) error {
	if err := r.checkEnd(at); err != nil {
		return err
	}
	if _, _, err := r.frames.next(); !errors.Is(err, io.EOF) {
		return fmt.Errorf("%w: something follows the last record, at offset %d", ErrDamaged, r.frames.offset)
	}
	r.end = End{Proper: true, Why: why}
	return io.EOF
}

// checkEnd returns an error if the record that has just been decoded is damaged.
func (r *Reader) checkEnd(at int64) error {
	c := &r.coder
	if c.at < len(c.buf) {
		c.fail(errors.New("it is too long"))
	}
	if c.err != nil {
		return fmt.Errorf("%w: the record at offset %d: %w", ErrDamaged, at, c.err)
	}
	return nil
}

// End describes how the recording ends. It is valid once Next has returned io.EOF.
func (r *Reader) End() End { return r.end }
