package check

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"

	"gossiprpc/harness/internal/grading/check/judge"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// listen begins to serve a process that the check plays, and returns its address.
func (s *stepEnvironment) listen(name string) (gossip.Address, error) {
	var config net.ListenConfig
	l, err := config.Listen(s.ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	a := gossip.Address(l.Addr().String())
	s.mu.Lock()
	s.servers[a] = name
	s.mu.Unlock()
	s.work.Go(func() { _ = s.http.Serve(l) }) // it ends with the stage
	return a, nil
}

// newServer returns the HTTP server of all processes that the check plays. Each has a port of its own.
func (s *stepEnvironment) newServer() (*http.Server, error) {
	options := xmlrpc.DefaultServerOptions()
	options.Logger = slog.New(slog.DiscardHandler)
	calls := map[string]http.Handler{}
	for kind, methods := range map[string]xmlrpc.Methods{
		judge.Monitor:  wire.MonitorMethods(handler{stage: s}),
		judge.Provider: wire.ProviderMethods(handler{stage: s}),
		"":             wire.NodeMethods(handler{stage: s}),
	} {
		maps.DeleteFunc(methods, func(name string, _ xmlrpc.Method) bool { return judge.Methods(kind)[name] == "" })
		server, err := xmlrpc.NewServer(methods, options)
		if err != nil {
			return nil, err
		}
		calls[kind] = server
	}
	handle := func(w http.ResponseWriter, r *http.Request) {
		to := s.nameOf(r.Context().Value(http.LocalAddrContextKey).(net.Addr))
		s.receive(w, r, to, cmp.Or(calls[to], calls[""]))
	}
	return &http.Server{
		Handler: http.HandlerFunc(handle), BaseContext: func(net.Listener) context.Context { return s.ctx },
		ConnState:         s.count,
		ErrorLog:          slog.NewLogLogger(options.Logger.Handler(), slog.LevelDebug),
		ReadHeaderTimeout: options.HeaderTimeout,
	}, nil
}

// count makes close wait for each connection. The server's Close does not wait for calls under way.
func (s *stepEnvironment) count(_ net.Conn, state http.ConnState) {
	switch state {
	case http.StateNew:
		s.work.Add(1)
	case http.StateClosed:
		s.work.Done()
	}
}

func (s *stepEnvironment) nameOf(a net.Addr) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.servers[gossip.Address(a.String())]
}

// requestContextKey is the key in a call's context at which the handler stores what the program says.
type requestContextKey struct{}

// receive records a call of the program and answers it.
func (s *stepEnvironment) receive(w http.ResponseWriter, r *http.Request, to string, next http.Handler) {
	document, err := io.ReadAll(http.MaxBytesReader(w, r.Body, xmlrpc.DefaultMaxBody))
	if err != nil {
		http.Error(w, "the body cannot be read", http.StatusBadRequest)
		return
	}
	if !s.answers(r.Context(), to, document) {
		panic(http.ErrAbortHandler) // closes the connection
	}
	var request machine.Request
	// The check judges a call by its content, even if the program has stopped waiting for the answer.
	r = r.WithContext(context.WithValue(context.WithoutCancel(r.Context()), requestContextKey{}, &request))
	r.Body = io.NopCloser(bytes.NewReader(document))
	r.Header.Del("Accept-Encoding")
	answer := httptest.NewRecorder() // keeps the answer until the call has been recorded
	next.ServeHTTP(answer, r)
	method, text := s.read(document)
	s.record(judge.Message{From: judge.Node, To: to, Method: method, Request: request, Refused: refusal(answer)}, text)
	maps.Copy(w.Header(), answer.Header())
	w.WriteHeader(answer.Code)
	_, _ = answer.Body.WriteTo(w) // an error means that the caller has gone
	if m, ok := request.(machine.Message); ok && m.From == s.address {
		s.work.Go(func() { s.answer(s.peer(to), m.Message) })
	}
}

// refusal says why a call was refused, or returns "".
func refusal(answer *httptest.ResponseRecorder) string {
	if answer.Code != http.StatusOK {
		return "HTTP status " + http.StatusText(answer.Code) + ", " + answer.Body.String()
	}
	_, err := xmlrpc.ParseAnswer(answer.Body.Bytes(), xmlrpc.DefaultLimits())
	return reason(err)
}

// reason returns the text of an error on one line, without the decoration of Python's faults. It is empty only
// if there is no error.
func reason(err error) string {
	if err == nil {
		return ""
	}
	text := err.Error()
	if f := (*xmlrpc.Fault)(nil); errors.As(err, &f) {
		text = strings.TrimPrefix(f.Text, "<class 'Exception'>:")
	}
	return cmp.Or(printable(strings.Join(strings.Fields(text), " ")), "a fault without a text")
}

// handler answers the calls of the program.
type handler struct {
	stage *stepEnvironment
	// MonitorHandler is nil. The questions of the web app are not among the methods that the server offers.
	wire.MonitorHandler
}

// Call implements [wire.Handler].
func (h handler) Call(ctx context.Context, r machine.Request) (machine.Answer, error) {
	*ctx.Value(requestContextKey{}).(*machine.Request) = r
	switch r.(type) {
	case machine.Join:
		return machine.Answer{Protocol: h.stage.params.Protocol.Number}, nil
	case machine.Members:
		return machine.Answer{Addresses: h.stage.members()}, nil
	}
	return machine.Answer{}, nil
}

// Mapping implements [wire.MonitorHandler].
func (h handler) Mapping(context.Context) (map[gossip.Address]int, error) {
	mapping := map[gossip.Address]int{}
	for i, a := range h.stage.members() {
		mapping[a] = i
	}
	return mapping, nil
}

// unavailability is why a process that the check plays answers no calls.
type unavailability int

const (
	present unavailability = iota
	dead                   // closes each connection at once
	hanging                // accepts calls, and does not answer them
)

// set changes whether a process answers calls. The calls that hang then end without an answer.
func (s *stepEnvironment) set(name string, a unavailability) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if back := s.back[name]; back != nil {
		close(back)
	}
	s.absent[name], s.back[name] = a, make(chan struct{})
}

// answers reports whether a process answers a call. If not, it records the call, and returns when the
// connection must be closed.
func (s *stepEnvironment) answers(ctx context.Context, name string, document []byte) bool {
	s.mu.Lock()
	a, back := s.absent[name], s.back[name]
	s.mu.Unlock()
	if a == present {
		return true
	}
	method, text := s.read(document)
	s.record(judge.Message{From: judge.Node, To: name, Method: method, Lost: true}, text)
	if a == hanging {
		select {
		case <-back:
		case <-ctx.Done():
		}
	}
	return false
}
