package xmlrpc

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"time"
)

// One method of a server may have a short form, whose only argument is a text in the request line:
//
//	TELL /a:5000+fedcba98 HTTP/1.1
//
// The answer nil is the status 204, and all other answers are as usual. The server offers the form by the header Allow
// in its ordinary answers to that method. A browser sends such a request only with Origin, which is refused.
const shortVerb = "TELL"

// maxShort limits the path of a short call in bytes.
const maxShort = 1 << 10

// offerShort adds the offer to an answer. It takes two lines, because an earlier release compares the whole first
// line with the verb.
func offerShort(h http.Header) { h["Allow"] = []string{shortVerb, http.MethodPost} }

// offersShort reports whether an answer has the offer. A proxy may have joined the lines.
func offersShort(h http.Header) bool {
	for verb := range strings.SplitSeq(strings.Join(h.Values("Allow"), ","), ",") {
		if strings.TrimSpace(verb) == shortVerb {
			return true
		}
	}
	return false
}

// serveShort answers a short call of an admitted caller.
func (s *Server) serveShort(w http.ResponseWriter, r *http.Request) {
	path := r.URL.EscapedPath() // the request target may also have a scheme and a host
	text, err := url.QueryUnescape(strings.TrimPrefix(path, "/"))
	if err != nil || r.ContentLength != 0 || int64(len(path)) > min(maxShort, s.options.MaxBody) {
		refuse(w, &refusal{http.StatusBadRequest, "want an escaped text of at most 1 KiB as the path, and no body"})
		return
	}
	args := ReadValues(StringValue(text))
	v, err := s.make(callContext(w, r), call{s.options.Short, s.methods[s.options.Short](&args)})
	switch {
	case err != nil:
		send(w, AppendFault(nil, AsFault(err)), false)
	case v.Kind != Nil:
		send(w, AppendAnswer(nil, v), false)
	default:
		w.WriteHeader(http.StatusNoContent)
	}
}

// CallShort is like Call. A client with [ClientOptions.Brief] uses the short form if the server has offered it. It
// repeats the call in XML if the form is refused, because an earlier version or a proxy may have taken the address.
func (c *Client) CallShort(ctx context.Context, hostport, method, text string) (answer Value, err error) {
	form, now := lack{hostport, shortVerb}, time.Now()
	out := outgoing{to: hostport, method: method, document: AppendCall(nil, method, StringValue(text))}
	read := func(r *Reader) { answer = r.answer() }
	most := min(maxNil, c.options.MaxBody)
	if !c.options.Brief || !c.offers.has(form, now) || c.lacks.has(form, now) {
		err = c.post(ctx, out, most, read)
		return answer, err
	}
	connected := false
	traced := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { connected = false },
		GotConn: func(httptrace.GotConnInfo) { connected = true },
	})
	out.path = "/" + strings.ReplaceAll(url.QueryEscape(text), "%3A", ":")
	if err = c.post(traced, out, most, read); !connected || !mayRejectForm(err) {
		return answer, err
	}
	out.path, out.counted = "", true
	// If the XML call fails in the same way, the server has crashed and the form was not the reason.
	if err = c.post(ctx, out, most, read); err == nil || errors.As(err, new(*Fault)) {
		c.noteRejection(form, now)
	}
	return answer, err
}

// firstRejectionFor is how long a host gets no short calls after it has rejected the first one.
const firstRejectionFor = 10 * time.Second

// noteRejection stops the short calls to a host. It does so only briefly at first, because a server behind a load
// balancer may just have crashed during the call.
func (c *Client) noteRejection(form lack, now time.Time) {
	rejected := lack{form.hostport, "rejected " + shortVerb}
	if c.lacks.has(rejected, now) {
		c.lacks.add(form, now)
	} else {
		c.lacks.set(form, now.Add(firstRejectionFor))
	}
	c.lacks.add(rejected, now)
}

// mayRejectForm reports whether the error of a short call that had a connection may be due to its form. A proxy can
// answer an unknown verb with a status, or close or reset the connection.
func mayRejectForm(err error) bool {
	return err != nil && !errors.As(err, new(*Fault)) &&
		!errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, context.Canceled)
}
