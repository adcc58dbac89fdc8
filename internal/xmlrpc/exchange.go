package xmlrpc

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// exchange answers one call.
func (s *Server) exchange(w http.ResponseWriter, r *http.Request) {
	err := s.reply(w, r)
	var no *refusal
	switch {
	case errors.As(err, &no):
		refuse(w, no)
	case err != nil:
		send(w, AppendFault(nil, AsFault(err)), false)
	}
}

// read reads and parses a call. After the first bytes it reserves memory for the rest, and then held
// for the values. The error is a *refusal, or is sent as a fault.
func (s *Server) read(w http.ResponseWriter, r *http.Request, b *body) (c call, held room, err error) {
	deadline := http.NewResponseController(w).SetReadDeadline
	if err := s.begin(r, b, deadline); err != nil {
		return c, held, err
	}
	name := methodIn(b.Bytes())
	limit := s.options.MaxBody
	waiting := r.Context()
	if !b.whole {
		if limit, err = s.limit(name, b); err != nil {
			w.Header().Set("Connection", "close") // the rest of the body may still arrive
			return c, held, err
		}
		var cancel context.CancelFunc // the two waits for room share one timeout
		waiting, cancel = context.WithTimeout(waiting, patience)
		defer cancel()
		guessed, err := s.readGuessed(waiting, r, b, limit)
		defer guessed.keep(0)
		if err != nil {
			return c, held, err
		}
	}
	if !b.whole {
		arriving, err := s.options.Memory.forBody(b.most(limit)).take(waiting, b.most(limit))
		if err != nil {
			return c, held, busy
		}
		defer arriving.keep(0)
	}
	switch err := b.end(limit); {
	case errors.Is(err, errTooLarge):
		return c, held, s.tooLarge(name, limit)
	case err != nil:
		return c, held, unread(err)
	}
	_ = deadline(time.Now().Add(s.options.WriteTimeout)) // net/http still reads, to notice a hang-up
	length := int64(b.Len())
	if held, err = s.options.Memory.forCall(length).takeToRead(r.Context(), length); err != nil {
		return c, held, busy
	}
	c, err = s.parse(b.Bytes())
	return c, held, err
}

// packedRatio is the highest ratio of compression that readGuessed expects.
const packedRatio = 32

// readGuessed reads a compressed call up to a guess of its length, and returns the room for that. Reserving the limit
// at once would take all room for long calls, so compressed calls would be read one at a time.
func (s *Server) readGuessed(ctx context.Context, r *http.Request, b *body, limit int64) (room, error) {
	m := s.options.Memory
	if !b.packed || limit <= m.longestShort() {
		return room{}, nil
	}
	guess := min(packedRatio*r.ContentLength, m.longestShort())
	guessed, err := m.short.take(ctx, guess)
	if err != nil {
		return guessed, busy
	}
	if err = b.end(guess); err != nil && !errors.Is(err, errTooLarge) {
		return guessed, unread(err)
	}
	b.whole = err == nil
	return guessed, nil
}

// begin checks the HTTP header and reads the first bytes of a call's document.
func (s *Server) begin(r *http.Request, b *body, deadline func(time.Time) error) error {
	if len(r.TransferEncoding) > 0 || r.ContentLength < 0 || r.ContentLength == 0 && r.Header.Get("Content-Length") == "" {
		return &refusal{http.StatusLengthRequired, "Content-Length is required; chunked bodies are not read"}
	}
	if r.ContentLength > s.options.MaxBody {
		return s.tooLarge("", s.options.MaxBody)
	}
	encoding := r.Header.Get("Content-Encoding")
	packed, known := isPacked(encoding)
	if !known {
		return &refusal{http.StatusNotImplemented, fmt.Sprintf("encoding %.40q not supported", strings.ToLower(encoding))}
	}
	if r.ContentLength > unreckoned {
		grace(r.ContentLength, s.options.ReadTimeout, deadline)
	}
	if err := b.begin(r.Body, r.ContentLength, packed); err != nil {
		return unread(err)
	}
	return nil
}

// limit returns the maximum size in bytes of a large call of a method.
func (s *Server) limit(method string, b *body) (int64, error) {
	if method == "" {
		return 0, &refusal{
			http.StatusRequestEntityTooLarge, fmt.Sprintf("no method name in the first %d bytes", unreckoned),
		}
	}
	if _, there := s.methods[method]; !there {
		return 0, NotSupported(method)
	}
	limit := s.options.MaxBody
	if s.options.BodyLimit != nil {
		if l := s.options.BodyLimit(method); l > 0 {
			limit = min(limit, l)
		}
	}
	if b.length > limit {
		return 0, s.tooLarge(method, limit)
	}
	return limit, nil
}

func (s *Server) tooLarge(method string, limit int64) *refusal {
	what := "a call"
	if limit < s.options.MaxBody {
		what += " of " + method
	}
	return &refusal{http.StatusRequestEntityTooLarge, fmt.Sprintf("%s may have at most %d bytes", what, limit)}
}

func unread(err error) *refusal {
	if errors.Is(err, errGzip) {
		return &refusal{http.StatusBadRequest, "error decoding gzip content"}
	}
	return &refusal{http.StatusBadRequest, "the body ends early"}
}

// parse reads a call's document, directly if possible.
func (s *Server) parse(document []byte) (call, error) {
	limits := Limits{s.options.MaxDepth, s.options.MaxElements}
	name, r := ReadCall(document, limits)
	if m, there := s.methods[string(name)]; there {
		if do := m(&r); do != nil {
			return call{string(name), do}, nil
		}
	}
	method, args, err := ParseCall(document, limits)
	if err != nil {
		return call{}, err
	}
	m, there := s.methods[method]
	if !there {
		return call{}, NotSupported(method)
	}
	r = ReadValues(args...)
	return call{method, m(&r)}, nil
}

// reply reads a call, runs its method and sends the answer. If it returns an error, nothing has
// been sent yet.
func (s *Server) reply(w http.ResponseWriter, r *http.Request) error {
	b := bodies.Get().(*body)
	c, held, err := s.read(w, r, b)
	defer held.keep(0)
	b.free()
	if err != nil {
		return err
	}
	// The answer is expected to be as large as the method's last one.
	var sent room
	last := s.answers[c.method]
	if expected := last.Load(); expected > unreckoned {
		held.keep(held.bytes / PerByte) // it must not block small calls while it waits
		if sent, err = s.options.Memory.sent.take(r.Context(), expected); err != nil {
			return busy
		}
		defer sent.keep(0)
	}
	v, err := s.make(callContext(w, r), c)
	if err != nil {
		return err
	}
	if c.method == s.options.Short {
		offerShort(w.Header())
	}
	document := v.Bytes
	switch v.Kind {
	case prepared:
	case Nil:
		document = nilAnswer
	default:
		document = AppendAnswer(nil, v)
	}
	last.Store(int64(len(document)))
	packed := len(document) > gzipOver && acceptsGzip(strings.Join(r.Header.Values("Accept-Encoding"), ","))
	switch {
	case packed && v.Kind == prepared && len(v.Items) > 0:
		document = v.Items[0].Bytes
	case packed:
		document = pack(document)
	}
	held.keep(0) // callers that read slowly must not block others
	if length := int64(len(document)); length > unreckoned {
		sent.keep(length)
		grace(length, s.options.WriteTimeout, http.NewResponseController(w).SetWriteDeadline)
	} else {
		sent.keep(0)
	}
	send(w, document, packed)
	return nil
}

func send(w http.ResponseWriter, document []byte, packed bool) {
	h := w.Header()
	if packed {
		h.Set("Content-Encoding", "gzip")
	}
	h.Set("Content-Type", "text/xml")
	h.Set("Content-Length", strconv.Itoa(len(document)))
	_, _ = w.Write(document) // an error means that the caller has gone
}

// refusal is an answer with a status other than 200.
type refusal struct {
	status int
	text   string
}

func (r *refusal) Error() string { return r.text }

var busy = &refusal{http.StatusServiceUnavailable, "too many large calls at once, try again"}

// refuse sends a refusal. It closes the connection, because an unread body may follow.
func refuse(w http.ResponseWriter, no *refusal) {
	h := w.Header()
	if no.status == http.StatusServiceUnavailable {
		h.Set("Retry-After", "1")
	}
	h.Set("Content-Type", "text/plain")
	h.Set("Content-Length", strconv.Itoa(len(no.text)))
	h.Set("Connection", "close")
	w.WriteHeader(no.status)
	_, _ = io.WriteString(w, no.text) // an error means that the caller has gone
}

// Deadline for large bodies and answers: slack, plus the transfer time at the slowest rate. Small
// ones have the deadlines of net/http for a call's header and answer.
const (
	slack       = 5 * time.Second
	slowestRate = 32 << 10 // bytes a second
)

// grace sets the deadline for the transfer of that many bytes, at most limit from now. It ignores
// errors, because only the writers of some tests cannot set a deadline.
func grace(bytes int64, limit time.Duration, set func(time.Time) error) {
	_ = set(time.Now().Add(min(limit, slack+time.Duration(bytes)*time.Second/slowestRate)))
}
