package xmlrpc

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"runtime/debug"
	"sync/atomic"
	"time"

	"gossiprpc/internal/conns"
)

// CallFunc runs one call whose arguments have been read. It runs on the connection's goroutine,
// concurrently with other calls. ctx ends when the caller hangs up or the server stops. A *Fault
// error is sent as it is. Any other error is sent as fault 1 with Python's text.
type CallFunc func(ctx context.Context) (Value, error)

// Method reads the arguments of a call and returns the result of [Reader.EndCall], which runs the call.
type Method func(*Reader) CallFunc

// Func returns a method that accepts any arguments.
func Func(f func(ctx context.Context, args []Value) (Value, error)) Method {
	return func(r *Reader) CallFunc {
		args := r.Values()
		return r.EndCall(func(ctx context.Context) (Value, error) { return f(ctx, args) })
	}
}

// Call runs the method with the given arguments.
func (m Method) Call(ctx context.Context, args []Value) (Value, error) {
	r := ReadValues(args...)
	return m(&r)(ctx)
}

// Around returns a method that runs around for each call of m. next runs the call itself.
func (m Method) Around(around func(ctx context.Context, next CallFunc) (Value, error)) Method {
	return func(r *Reader) CallFunc {
		next := m(r)
		if next == nil {
			return nil
		}
		return func(ctx context.Context) (Value, error) { return around(ctx, next) }
	}
}

// Methods maps the names of a server's methods to their implementations.
type Methods map[string]Method

// ServerOptions configure a Server. Start from DefaultServerOptions.
type ServerOptions struct {
	MaxBody     int64 // bytes of a call, before and after decompression
	MaxDepth    int   // nesting depth of arrays and structs
	MaxElements int   // values in one call
	// BodyLimit returns the maximum size in bytes of a method's calls. MaxBody applies if it
	// returns 0 or more than MaxBody, or if BodyLimit is nil.
	BodyLimit     func(method string) int64
	Memory        *Memory       // budget for all connections; nil: a new one of DefaultMemory
	Connections   conns.Limits  // of connections that Serve accepts
	HeaderTimeout time.Duration // until a call's header has arrived, and a small body with it
	ReadTimeout   time.Duration // until the rest of a larger call has arrived, whatever its size
	WriteTimeout  time.Duration // from the end of a call's header to the end of its answer
	IdleTimeout   time.Duration // between calls; longer than the clients', so that clients close first
	Logger        *slog.Logger  // logs panics and errors of net/http
	// Admit is called before a call is read. Its error is sent as a fault, and the connection is
	// closed. If Admit is nil, all callers are admitted.
	Admit func(context.Context, Caller) error
	// Short names the method that also has the short form of short_form.go, if the server has that method.
	Short string
}

// DefaultServerOptions returns limits for a cluster of a few hundred nodes.
func DefaultServerOptions() ServerOptions {
	return ServerOptions{
		MaxBody:       DefaultMaxBody,
		MaxDepth:      DefaultMaxDepth,
		MaxElements:   defaultServerElements,
		Connections:   conns.Default(),
		HeaderTimeout: 10 * time.Second,
		ReadTimeout:   30 * time.Second,
		WriteTimeout:  60 * time.Second,
		IdleTimeout:   90 * time.Second,
		Logger:        slog.Default(),
	}
}

// Validate returns an error that names the first option that is out of range.
func (o ServerOptions) Validate() error {
	if err := checkBounds("server", o.MaxBody, Limits{o.MaxDepth, o.MaxElements}); err != nil {
		return err
	}
	for _, t := range []struct {
		name  string
		value time.Duration
	}{
		{"HeaderTimeout", o.HeaderTimeout},
		{"ReadTimeout", o.ReadTimeout},
		{"WriteTimeout", o.WriteTimeout},
		{"IdleTimeout", o.IdleTimeout},
	} {
		if t.value <= 0 {
			return fmt.Errorf("server option %s is %s, want more than 0", t.name, t.value)
		}
	}
	if o.Logger == nil {
		return errors.New("server option Logger is nil")
	}
	if l := o.Connections; l.Total < 1 || l.PerAddress < 1 {
		return fmt.Errorf("server option Connections is %+v, want 1 or more each", l)
	}
	return nil
}

// Server answers XML-RPC calls. It is safe for concurrent use.
type Server struct {
	methods Methods
	options ServerOptions
	answers map[string]*atomic.Int64 // uncompressed size of each method's last answer, in bytes
	conns   *conns.Table
}

// NewServer returns a server for the methods in m, which it keeps. It returns an error only if the
// options are invalid.
func NewServer(m Methods, o ServerOptions) (*Server, error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	if o.Memory == nil {
		o.Memory = NewMemory(DefaultMemory)
	}
	s := &Server{methods: m, options: o, answers: map[string]*atomic.Int64{}, conns: conns.New(o.Connections)}
	for name := range m {
		s.answers[name] = &atomic.Int64{}
	}
	return s, nil
}

// ServeHTTP accepts calls by POST to "/" and "/RPC2". An error within a call is sent as a fault
// with status 200. Other requests get one of these statuses:
//
//   - 400: bad gzip or an incomplete body
//   - 403: a call from a web page
//   - 404: another path
//   - 411: a body without Content-Length
//   - 413: a body above the limit
//   - 415: a content type other than text/xml
//   - 501: another HTTP method or an unsupported content encoding
//   - 503: not enough memory left in the budget
//
// Python's server also sends 400, 404 and 501. It sends 500 instead of 411, and accepts calls that
// get 403 or 415 here.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	conns.Serving(r.Context())
	short := r.Method == shortVerb && s.methods[s.options.Short] != nil
	if r.Method != http.MethodPost && !short {
		refuse(w, &httpStatusError{http.StatusNotImplemented, fmt.Sprintf("Unsupported method (%.40q)", r.Method)})
		return
	}
	path, query := r.URL.EscapedPath(), r.URL.RawQuery
	if !short && path != "/" && path != "/RPC2" || query != "" {
		refuse(w, &httpStatusError{http.StatusNotFound, "No such page"})
		return
	}
	if no := fromBrowser(r); no != nil {
		refuse(w, no)
		return
	}
	if !s.admits(w, r) {
		return
	}
	if short {
		s.serveShort(w, r)
		return
	}
	s.exchange(w, r)
}

// admits reports whether a call may be read. If not, it answers the call.
func (s *Server) admits(w http.ResponseWriter, r *http.Request) bool {
	if s.options.Admit == nil {
		return true
	}
	err := s.options.Admit(r.Context(), caller(r))
	if err == nil {
		return true
	}
	// A caller that gets a new certificate must open a new connection to use it.
	w.Header().Set("Connection", "close")
	send(w, AppendFault(nil, AsFault(err)), false)
	return false
}

// call is a call whose arguments have been read.
type call struct {
	method string
	do     CallFunc
}

func (s *Server) make(ctx context.Context, c call) (v Value, err error) {
	defer func() {
		if p := recover(); p != nil {
			s.options.Logger.Error("method panicked", "method", c.method, "panic", p, "stack", string(debug.Stack()))
			v, err = Value{}, fmt.Errorf("method %q failed", c.method)
		}
	}()
	return c.do(ctx)
}
