package xmlrpc

import (
	"context"
	"errors"
	"net/http/httptrace"
	"strings"
	"time"
)

// A call can save bytes in three ways that a plain XML-RPC POST does not have. A proxy or an earlier release may
// reject any of them. The client then repeats the call as a plain one, and spares that host the saving for a while.
const (
	shortForm   = shortVerb
	gzipBody    = "gzip"
	noUserAgent = "no User-Agent"
)

// post makes a call and reads its answer, which may have at most that many bytes.
func (c *Client) post(ctx context.Context, out outgoingCall, most int64, read func(*Reader)) error {
	now, plain := time.Now(), out
	plain.path, plain.counted = "", true
	saving := c.save(&out, now)
	if saving == "" {
		return c.postOnce(ctx, out, most, read)
	}
	connected := false
	traced := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { connected = false },
		GotConn: func(httptrace.GotConnInfo) { connected = true },
	})
	if err := c.postOnce(traced, out, most, read); !connected || !mayBeRejection(err, saving) {
		return err
	}
	// If the plain call fails in the same way, the server has crashed and the saving was not the reason.
	err := c.postOnce(ctx, plain, most, read)
	if err == nil || errors.As(err, new(*Fault)) {
		c.noteRejection(unsupportedFeature{out.to, saving}, now)
	}
	return err
}

// save applies the savings that the host has not rejected to a call. It returns the one that is most likely to be
// rejected, or "" if the call is plain.
func (c *Client) save(out *outgoingCall, now time.Time) (saving string) {
	allows := func(saving string) bool { return !c.lacks.has(unsupportedFeature{out.to, saving}, now) }
	if out.anonymous = c.options.Brief && allows(noUserAgent); out.anonymous {
		saving = noUserAgent
	}
	switch {
	case out.path != "" && allows(shortForm):
		return shortForm
	case out.method == c.options.Packed && len(out.document) > gzipOver && allows(gzipBody):
		out.packed, saving = true, gzipBody
	}
	out.path = ""
	return saving
}

// mayBeRejection reports whether the error of a call that had a connection may be due to a saving. A proxy can answer
// with any status, or close or reset the connection. If it drops the header Content-Encoding, the server cannot parse
// the call.
func mayBeRejection(err error, saving string) bool {
	if fault, ok := errors.AsType[*Fault](err); ok {
		return saving == gzipBody && strings.Contains(fault.Text, malformed)
	}
	return err != nil && !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, context.Canceled)
}

// firstRejectionFor is how long a host is spared a saving after it has rejected it for the first time.
const firstRejectionFor = 10 * time.Second

// noteRejection stops a saving in the calls to a host. It does so only briefly at first, because a server behind a
// load balancer may just have crashed during the call. Gzip gets no second try: idle members do not need it, and
// repeated calls to many peers are late, which keeps a cluster with long links gossiping.
func (c *Client) noteRejection(saving unsupportedFeature, now time.Time) {
	rejected := unsupportedFeature{saving.hostport, "rejected " + saving.method}
	if saving.method == gzipBody || c.lacks.has(rejected, now) {
		c.lacks.add(saving, now)
	} else {
		c.lacks.set(saving, now.Add(firstRejectionFor))
	}
	c.lacks.add(rejected, now)
}
