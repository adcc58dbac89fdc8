package xmlrpc

import (
	"context"
	"errors"
	"net/http"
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

// serveShort answers a short call of an admitted caller.
func (s *Server) serveShort(w http.ResponseWriter, r *http.Request) {
	text, err := url.QueryUnescape(strings.TrimPrefix(r.RequestURI, "/"))
	if err != nil || r.ContentLength != 0 || int64(len(r.RequestURI)) > min(maxShort, s.options.MaxBody) {
		refuse(w, &refusal{http.StatusBadRequest, "want an escaped text of at most 1 KiB as the path, and no body"})
		return
	}
	args := ReadValues(StringValue(text))
	v, err := s.make(WithCaller(r.Context(), caller(r)), call{s.options.Short, s.methods[s.options.Short](&args)})
	switch {
	case err != nil:
		send(w, AppendFault(nil, AsFault(err)), false)
	case v.Kind != Nil:
		send(w, AppendAnswer(nil, v), false)
	default:
		w.Header()["Date"] = nil
		w.WriteHeader(http.StatusNoContent)
	}
}

// errStatus is wrapped by errors about the HTTP status of an answer.
var errStatus = errors.New("HTTP status")

// CallShort is like Call. A client with [ClientOptions.Brief] uses the short form if the server has offered it. It
// repeats the call in XML if the form is refused, because an earlier version or a proxy may have taken the address.
func (c *Client) CallShort(ctx context.Context, hostport, method, text string) (answer Value, err error) {
	form, now := lack{hostport, shortVerb}, time.Now()
	out := outgoing{to: hostport, method: method, document: AppendCall(nil, method, StringValue(text))}
	read := func(r *Reader) { answer = r.answer() }
	if c.options.Brief && c.offers.has(form, now) && !c.lacks.has(form, now) {
		out.path = "/" + strings.ReplaceAll(url.QueryEscape(text), "%3A", ":")
		if err = c.post(ctx, out, min(maxNil, c.options.MaxBody), read); !errors.Is(err, errStatus) {
			return answer, err
		}
		c.lacks.add(form, now)
		out.path, out.counted = "", true
	}
	err = c.post(ctx, out, min(maxNil, c.options.MaxBody), read)
	return answer, err
}
