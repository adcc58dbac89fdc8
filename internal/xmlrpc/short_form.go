package xmlrpc

import (
	"context"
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

// offerQuery is the query of a short call that wants the offer in its answer. A proxy can make up a 204, also for a
// dead server, but not the offer. So a client sends this query until it has seen that short calls reach the server.
const offerQuery = "offer"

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

// noteShort remembers what an answer shows about the short form, and reports whether it is the server's own 204. The
// offer is kept for longer than the trust in a bare 204, so that one short call can renew both.
func (c *Client) noteShort(out outgoingCall, answer *http.Response) (isNil bool) {
	form, now := unsupportedFeature{out.to, shortVerb}, time.Now()
	offered := offersShort(answer.Header)
	proxied := answer.Header.Get("Server") != "" // only a proxy sends this header
	if offered {
		c.offers.set(form, now.Add(2*lacksFor))
	}
	if offered && out.wantsOffer && !proxied {
		c.trusted.add(form, now)
	}
	return out.path != "" && answer.StatusCode == http.StatusNoContent && (offered || !out.wantsOffer && !proxied)
}

// serveShort answers a short call of an admitted caller.
func (s *Server) serveShort(w http.ResponseWriter, r *http.Request) {
	path := r.URL.EscapedPath() // the request target may also have a scheme and a host
	text, err := url.QueryUnescape(strings.TrimPrefix(path, "/"))
	if err != nil || r.ContentLength != 0 || int64(len(path)) > min(maxShort, s.options.MaxBody) {
		refuse(w, &httpStatusError{http.StatusBadRequest, "want an escaped text of at most 1 KiB as the path, and no body"})
		return
	}
	if r.URL.RawQuery == offerQuery {
		offerShort(w.Header())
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
	if form, now := (unsupportedFeature{hostport, shortVerb}), time.Now(); c.options.Brief && c.offers.has(form, now) {
		out.path = "/" + strings.ReplaceAll(url.QueryEscape(text), "%3A", ":")
		out.wantsOffer = !c.trusted.has(form, now)
	}
	err = c.post(ctx, out, min(maxNil, c.options.MaxBody), func(r *Reader) { answer = r.answer() })
	return answer, err
}
