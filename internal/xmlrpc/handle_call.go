package xmlrpc

import (
	"bytes"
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
	var no *httpStatusError
	switch {
	case errors.As(err, &no):
		refuse(w, no)
	case err != nil:
		send(w, AppendFault(nil, AsFault(err)), false)
	}
}

// read reads and parses a call. It reserves memory for a large body while that arrives, and then held for the document
// and its values. The error is a *refusal, or is sent as a fault.
func (s *Server) read(w http.ResponseWriter, r *http.Request, b *body) (c call, held reservation, err error) {
	deadline := http.NewResponseController(w).SetReadDeadline
	packed, err := s.checkHeader(r)
	if err != nil {
		return c, held, err
	}
	if r.ContentLength > unreckoned {
		grace(r.ContentLength, s.options.ReadTimeout, deadline)
	}
	receive := s.receivePlain
	if packed {
		receive = s.receivePacked
	}
	arriving, err := receive(r, b)
	defer arriving.keep(0)
	if err != nil {
		w.Header().Set("Connection", "close") // the rest of the body may still arrive
		return c, held, err
	}
	_ = deadline(time.Now().Add(s.options.WriteTimeout)) // net/http still reads, to notice a hang-up
	if held, err = s.options.Memory.forCall(b.length).takeToRead(r.Context(), b.length); err != nil {
		return c, held, busy
	}
	if err := b.end(b.length); err != nil { // it decompresses the rest
		return c, held, unread(err)
	}
	c, err = s.parse(b.Bytes())
	return c, held, err
}

// checkHeader checks the HTTP header of a call, and reports whether its body is compressed.
func (s *Server) checkHeader(r *http.Request) (packed bool, err error) {
	if len(r.TransferEncoding) > 0 || r.ContentLength < 0 || r.ContentLength == 0 && r.Header.Get("Content-Length") == "" {
		return false, &httpStatusError{http.StatusLengthRequired, "Content-Length is required; chunked bodies are not read"}
	}
	if r.ContentLength > s.options.MaxBody {
		return false, s.tooLarge("", s.options.MaxBody)
	}
	encoding := r.Header.Get("Content-Encoding")
	packed, known := isPacked(encoding)
	if !known {
		return false, &httpStatusError{
			http.StatusNotImplemented,
			fmt.Sprintf("encoding %.40q not supported", strings.ToLower(encoding)),
		}
	}
	return packed, nil
}

// receivePlain reads the body of a call into b, and returns the room for it. It reserves that room after the first
// bytes, which name the method.
func (s *Server) receivePlain(r *http.Request, b *body) (arriving reservation, err error) {
	if err := b.begin(r.Body, r.ContentLength, false); err != nil {
		return arriving, unread(err)
	}
	if b.whole {
		return arriving, nil
	}
	if _, err := s.limit(b); err != nil {
		return arriving, err
	}
	if arriving, err = s.options.Memory.forBody(b.length).take(r.Context(), b.length); err != nil {
		return arriving, busy
	}
	if err := b.end(b.length); err != nil {
		return arriving, unread(err)
	}
	return arriving, nil
}

// receivePacked reads the compressed body of a call, and returns the room for it. It leaves the first bytes of the
// document in b, and its length. It finds the length without keeping the bytes, so an oversized document takes no
// memory.
func (s *Server) receivePacked(r *http.Request, b *body) (arriving reservation, err error) {
	if r.ContentLength > unreckoned {
		if arriving, err = s.options.Memory.forBody(r.ContentLength).take(r.Context(), r.ContentLength); err != nil {
			return arriving, busy
		}
	}
	packed := make([]byte, r.ContentLength)
	if _, err := io.ReadFull(r.Body, packed); err != nil {
		return arriving, unread(err)
	}
	if err := b.begin(bytes.NewReader(packed), r.ContentLength, true); err != nil {
		return arriving, unread(err)
	}
	b.length = int64(b.Len())
	limit := s.options.MaxBody
	if !b.whole {
		if limit, err = s.limit(b); err != nil {
			return arriving, err
		}
		if b.length, err = unpackedLength(packed, limit+1); err != nil {
			return arriving, unread(err)
		}
	}
	if b.length > limit {
		return arriving, s.tooLarge(methodIn(b.Bytes()), limit)
	}
	return arriving, nil
}

// limit returns the maximum size in bytes of the large call that begins in b. It refuses a call that is known to
// exceed it.
func (s *Server) limit(b *body) (int64, error) {
	method := methodIn(b.Bytes())
	if method == "" {
		return 0, &httpStatusError{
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

func (s *Server) tooLarge(method string, limit int64) *httpStatusError {
	what := "a call"
	if limit < s.options.MaxBody {
		what += " of " + method
	}
	return &httpStatusError{http.StatusRequestEntityTooLarge, fmt.Sprintf("%s may have at most %d bytes", what, limit)}
}

func unread(err error) *httpStatusError {
	if errors.Is(err, errGzip) {
		return &httpStatusError{http.StatusBadRequest, "error decoding gzip content"}
	}
	return &httpStatusError{http.StatusBadRequest, "the body ends early"}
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
	var sent reservation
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
	} else {
		document = withIdentity(document, h)
	}
	h.Set("Content-Type", "text/xml")
	h.Set("Content-Length", strconv.Itoa(len(document)))
	_, _ = w.Write(document) // an error means that the caller has gone
}

// httpStatusError is an answer with a status other than 200.
type httpStatusError struct {
	status int
	text   string
}

func (r *httpStatusError) Error() string { return r.text }

var busy = &httpStatusError{http.StatusServiceUnavailable, "too many large calls at once, try again"}

// refuse sends a refusal. It closes the connection, because an unread body may follow.
func refuse(w http.ResponseWriter, no *httpStatusError) {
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
