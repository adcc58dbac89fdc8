package xmlrpc

import (
	"context"
	"net/http"
	"time"
)

// identityHeader says which process has answered.
const identityHeader = "By"

type identityKey struct{}

// Identify adds an identity, unless it is empty, to the answer of the call that ctx belongs to. The original gets none.
func Identify(ctx context.Context, identity string) {
	caller, _ := CallerOf(ctx)
	if header, ok := ctx.Value(answerHeaderKey{}).(http.Header); ok && identity != "" && !caller.python {
		header.Set(identityHeader, identity)
	}
}

// WantIdentity returns a context whose calls store the identity of their answer, or "", in identity.
func WantIdentity(ctx context.Context, identity *string) context.Context {
	return context.WithValue(ctx, identityKey{}, identity)
}

// readIdentity reports whether an answer has an identity, and stores it if the call wants it.
func readIdentity(ctx context.Context, h http.Header) bool {
	identity := h.Get(identityHeader)
	if to, ok := ctx.Value(identityKey{}).(*string); ok {
		*to = identity
	}
	return identity != ""
}

// Strips reports whether the identity has lately been missing from the answers of a host that has one.
func (c *Client) Strips(hostport string) bool { return c.Lacks(hostport, identityHeader) }

// NoteStrips sets the result of Strips. Such a host gets no short calls, because their answers would not count.
func (c *Client) NoteStrips(hostport string, strips bool) {
	if !strips {
		c.NoteSupport(hostport, identityHeader)
		return
	}
	c.lacks.add(unsupportedFeature{hostport, identityHeader}, time.Now())
	c.offers.set(unsupportedFeature{hostport, shortVerb}, time.Time{})
}

// Brief returns [ClientOptions.Brief].
func (c *Client) Brief() bool { return c.options.Brief }

// NoteSupport forgets that a host has lacked a method, because another process now answers there.
func (c *Client) NoteSupport(hostport, method string) {
	if c.Lacks(hostport, method) {
		c.lacks.set(unsupportedFeature{hostport, method}, time.Time{})
	}
}

// CallUncounted calls a method that has no arguments and a small answer. [Client.BytesSent] leaves the call out, as it
// does the header that the call replaces.
func (c *Client) CallUncounted(ctx context.Context, hostport, method string) (answer Value, err error) {
	out := outgoingCall{to: hostport, method: method, document: AppendCall(nil, method), counted: true}
	err = c.post(ctx, out, min(maxNil, c.options.MaxBody), func(r *Reader) { answer = r.answer() })
	return answer, err
}
