package xmlrpc

import (
	"context"
	"crypto/x509"
	"net"
	"net/http"
	"net/netip"
	"strings"
)

// Caller describes the process that makes a call.
type Caller struct {
	Addr netip.Addr // remote address, IPv4 unmapped; invalid if the connection has none
	// Certificate is the client certificate, or nil if there is none. The listener's connections
	// must have a PeerCertificate method.
	Certificate *x509.Certificate
	Cluster     string // the caller's cluster, from the header [ClusterHeader]
	Called      string // the host and port that the caller has called, from the header Host
	Agent       string // from the header User-Agent
}

func (c Caller) python() bool { return strings.HasPrefix(c.Agent, "Python") }

// ClusterHeader is an HTTP header with the name of the caller's cluster. The original neither sends
// nor reads it.
const ClusterHeader = "X-Gossip-Cluster"

// Agent is the header User-Agent of a client's calls, unless [WithAgent] sets another.
const Agent = "gossiprpc"

type agentKey struct{}

// WithAgent returns a context whose calls have the given header User-Agent.
func WithAgent(ctx context.Context, agent string) context.Context {
	return context.WithValue(ctx, agentKey{}, agent)
}

type callerKey struct{}

// CallerOf returns the caller of the call that ctx belongs to. ok is false if ctx does not belong
// to a call.
func CallerOf(ctx context.Context) (c Caller, ok bool) {
	c, ok = ctx.Value(callerKey{}).(Caller)
	return c, ok
}

// WithCaller returns a context for a call from c.
func WithCaller(ctx context.Context, c Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

type answerHeaderKey struct{}

// callContext returns the context for the method that answers r.
func callContext(w http.ResponseWriter, r *http.Request) context.Context {
	return context.WithValue(WithCaller(r.Context(), caller(r)), answerHeaderKey{}, w.Header())
}

// CloseAfterAnswer makes the server close the connection after the call that ctx belongs to. Only the call's method
// may use it, before it returns.
func CloseAfterAnswer(ctx context.Context) {
	if header, ok := ctx.Value(answerHeaderKey{}).(http.Header); ok {
		header.Set("Connection", "close")
	}
}

type connKey struct{}

func withConn(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, c)
}

// caller returns the caller of r. It reads the certificate for each call, because the TLS handshake
// may not have been finished when the connection was accepted.
func caller(r *http.Request) Caller {
	c := Caller{Cluster: r.Header.Get(ClusterHeader), Called: r.Host, Agent: r.UserAgent()}
	conn, _ := r.Context().Value(connKey{}).(net.Conn) // nil in tests that have no connection
	if conn == nil {
		return c
	}
	if from, ok := conn.RemoteAddr().(*net.TCPAddr); ok {
		c.Addr = from.AddrPort().Addr().Unmap().WithZone("")
	}
	if secured, ok := conn.(interface{ PeerCertificate() *x509.Certificate }); ok {
		c.Certificate = secured.PeerCertificate()
	}
	return c
}
