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
// The answer nil is the status 204 with an identity, which a proxy does not make up. All other answers are as usual. An
// identity in any answer offers the form. A browser sends such a request only with Origin, which is refused.
const shortVerb = "TELL"

// maxShort limits the path of a short call in bytes.
const maxShort = 1 << 10

// serveShort answers a short call of an admitted caller.
func (s *Server) serveShort(w http.ResponseWriter, r *http.Request) {
	path := r.URL.EscapedPath() // the request target may also have a scheme and a host
	text, err := url.QueryUnescape(strings.TrimPrefix(path, "/"))
	if err != nil || r.ContentLength != 0 || int64(len(path)) > min(maxShort, s.options.MaxBody) {
		refuse(w, &httpStatusError{http.StatusBadRequest, "want an escaped text of at most 1 KiB as the path, and no body"})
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

// CallShort is like Call. A client with [ClientOptions.Brief] uses the short form if the server has offered it.
func (c *Client) CallShort(ctx context.Context, hostport, method, text string) (answer Value, err error) {
	out := outgoingCall{to: hostport, method: method, document: AppendCall(nil, method, StringValue(text))}
	out.path = c.shortPath(hostport, text)
	err = c.post(ctx, out, min(maxNil, c.options.MaxBody), func(r *Reader) { answer = r.answer() })
	return answer, err
}

// TellShort is like Tell, for a method whose call the server's short method also accepts, as the result of text. It
// uses that form only after [Client.NoteOffer]. After a fault it repeats the call as a plain one, because an earlier
// release may have taken the server's place.
func (c *Client) TellShort(ctx context.Context, hostport, method string, write func([]byte) []byte, text func() string) error {
	out := outgoingCall{to: hostport, method: method, document: write(nil)}
	if c.offers.has(unsupportedFeature{hostport, method}, time.Now()) {
		out.path = c.shortPath(hostport, text())
	}
	err := c.tell(ctx, out)
	if out.path != "" && errors.As(err, new(*Fault)) {
		c.NoteOffer(hostport, method, false)
		out.path, out.counted = "", true
		return c.tell(ctx, out)
	}
	return err
}

// NoteOffer records for some minutes whether a host accepts the calls of a method in the short form.
func (c *Client) NoteOffer(hostport, method string, offered bool) {
	if what := (unsupportedFeature{hostport, method}); offered {
		c.offers.add(what, time.Now())
	} else {
		c.offers.set(what, time.Time{})
	}
}

// pathCharacters restores two characters that a path may have, and that are frequent in short calls.
var pathCharacters = strings.NewReplacer("%3A", ":", "%2C", ",")

// shortPath returns the path of a short call, or "" if the call must be a plain one.
func (c *Client) shortPath(hostport, text string) string {
	if !c.options.Brief || len(text) >= maxShort || !c.offers.has(unsupportedFeature{hostport, shortVerb}, time.Now()) {
		return ""
	}
	if path := "/" + pathCharacters.Replace(url.QueryEscape(text)); len(path) <= maxShort {
		return path
	}
	return ""
}
