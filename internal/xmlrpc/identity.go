package xmlrpc

import (
	"bytes"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"
)

// The header identityHeader says which process has answered. A document repeats that in a comment at its end, because a
// proxy may strip the header.
const (
	identityHeader = "By"
	commentStart   = "<!--By "
	commentEnd     = " -->"
)

// AnswerIdentity is the identity in an answer.
type AnswerIdentity struct {
	Text     string // empty: none
	Stripped bool   // only the document had it
}

type identityKey struct{}

// Identify adds an identity, unless it is empty, to the answer of the call that ctx belongs to. The original gets none.
// An identity consists of the characters of base64 for URLs.
func Identify(ctx context.Context, identity string) {
	caller, _ := CallerOf(ctx)
	if header, ok := ctx.Value(answerHeaderKey{}).(http.Header); ok && identity != "" && !caller.python() {
		header.Set(identityHeader, identity)
	}
}

// withIdentity returns a document with the identity in h, if there is one. XML forbids "--" in a comment, so a dot
// stands for each hyphen.
func withIdentity(document []byte, h http.Header) []byte {
	identity := h.Get(identityHeader)
	if identity == "" {
		return document
	}
	return slices.Concat(document, []byte(commentStart+strings.ReplaceAll(identity, "-", ".")+commentEnd))
}

// cutIdentity reverses withIdentity.
func cutIdentity(answer []byte) (document []byte, identity string) {
	if rest, ok := bytes.CutSuffix(answer, []byte(commentEnd)); ok {
		if document, comment, ok := bytes.CutLast(rest, []byte(commentStart)); ok {
			return document, strings.ReplaceAll(string(comment), ".", "-")
		}
	}
	return answer, ""
}

// WantIdentity returns a context whose calls store the identity of their answer in identity.
func WantIdentity(ctx context.Context, identity *AnswerIdentity) context.Context {
	return context.WithValue(ctx, identityKey{}, identity)
}

// takeIdentity removes the identity from an answer's document, and stores it if the call wants it. A host gets short
// calls only while its header arrives, because their answers have no document.
func (c *Client) takeIdentity(ctx context.Context, hostport string, h http.Header, b *body) {
	document, inComment := cutIdentity(b.Bytes())
	b.Truncate(len(document))
	identity := AnswerIdentity{Text: h.Get(identityHeader)}
	if form := (unsupportedFeature{hostport, shortVerb}); identity.Text != "" {
		c.offers.add(form, time.Now())
	} else if inComment != "" {
		identity = AnswerIdentity{Text: inComment, Stripped: true}
		c.offers.set(form, time.Time{})
	}
	if to, ok := ctx.Value(identityKey{}).(*AnswerIdentity); ok {
		*to = identity
	}
}

// Brief returns [ClientOptions.Brief].
func (c *Client) Brief() bool { return c.options.Brief }

// NoteSupport forgets that a host has lacked a method, because another process now answers there.
func (c *Client) NoteSupport(hostport, method string) {
	if c.Lacks(hostport, method) {
		c.lacks.set(unsupportedFeature{hostport, method}, time.Time{})
	}
}

// CallUncounted calls a method that has no arguments, and ignores its answer. [Client.BytesSent] leaves the call out.
func (c *Client) CallUncounted(ctx context.Context, hostport, method string) error {
	out := outgoingCall{to: hostport, method: method, document: AppendCall(nil, method), counted: true}
	return c.post(ctx, out, min(maxNil, c.options.MaxBody), func(r *Reader) { r.answer() })
}
