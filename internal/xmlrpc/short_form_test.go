package xmlrpc

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// shortServer admits the cluster "ours". Its method echo answers with its text, or with nil for the text "nil".
func shortServer(t *testing.T, short string) *Server {
	t.Helper()
	o := DefaultServerOptions()
	o.Short, o.Admit = short, func(_ context.Context, c Caller) error {
		if c.Cluster != "ours" {
			return errors.New("a stranger")
		}
		return nil
	}
	s, err := NewServer(Methods{"echo": Func(func(ctx context.Context, args []Value) (Value, error) {
		if c, _ := CallerOf(ctx); c.Called == "" {
			t.Error("the method does not know its caller")
		}
		if short != "" {
			Identify(ctx, "1")
		}
		if args[0].Str == "nil" {
			return Value{}, nil
		}
		return args[0], nil
	})}, o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestShortFormNeedsBothSides(t *testing.T) {
	const text = "a:1 /?%+#ü"
	for _, c := range []struct {
		brief        bool
		first, later string // the server's short method, which changes after two calls
		want         string
	}{
		{true, "echo", "echo", "POST TELL TELL TELL "},
		{false, "echo", "echo", "POST POST POST POST "},
		{true, "", "", "POST POST POST POST "},
		{true, "echo", "", "POST TELL TELL POST POST "},
	} {
		var server atomic.Pointer[Server]
		verbs := make(chan string, 8)
		h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			verbs <- r.Method + " "
			server.Load().ServeHTTP(w, r)
		}))
		o := DefaultClientOptions()
		o.Brief, o.Cluster = c.brief, "ours"
		client, err := NewClient(o)
		if err != nil {
			t.Fatal(err)
		}
		for _, short := range []string{c.first, c.later} {
			server.Store(shortServer(t, short))
			for _, call := range [][2]string{{text, text}, {"nil", ""}} {
				v, err := client.CallShort(t.Context(), h.Listener.Addr().String(), "echo", call[0])
				if err != nil || v.Str != call[1] {
					t.Errorf("%+v: got %q, %v, want %q", c, v.Str, err, call[1])
				}
			}
		}
		client.Close()
		h.Close()
		var got strings.Builder
		for range len(verbs) {
			got.WriteString(<-verbs)
		}
		if got.String() != c.want {
			t.Errorf("%+v: the requests are %s", c, &got)
		}
	}
}

func TestShortFormIsGuarded(t *testing.T) {
	for _, c := range []struct {
		path, body, header string
		status             int
		answer             string
	}{
		{"/nil", "", "Accept", http.StatusNoContent, ""},
		{"http://a:1/nil", "", "Accept", http.StatusNoContent, ""},
		{"http://a:1/b:1+%2B", "", "Accept", http.StatusOK, ">b:1 +<"},
		{"/nil?other", "", "Accept", http.StatusNotFound, "No such page"},
		{"/nil", "", "Origin", http.StatusForbidden, "web pages"},
		{"/nil", "", ClusterHeader, http.StatusOK, "a stranger"},
		{"/nil", "x", "Accept", http.StatusBadRequest, "no body"},
		{"/" + strings.Repeat("x", maxShort), "", "Accept", http.StatusBadRequest, "1 KiB"},
	} {
		r := httptest.NewRequestWithContext(t.Context(), shortVerb, c.path, strings.NewReader(c.body))
		r.Header.Set(ClusterHeader, "ours")
		r.Header.Set(c.header, "other")
		w := httptest.NewRecorder()
		if shortServer(t, "echo").ServeHTTP(w, r); w.Code != c.status || !strings.Contains(w.Body.String(), c.answer) {
			t.Errorf("%+v: got %d %s", c, w.Code, w.Body)
		}
	}
}

func TestShortFormHeaders(t *testing.T) {
	h := httptest.NewServer(shortServer(t, "echo"))
	defer h.Close()
	header := func(verb, path, body string) http.Header {
		r, err := http.NewRequest(verb, h.URL+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set(ClusterHeader, "ours")
		r.Header.Set("Content-Type", "text/xml")
		response, err := h.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		return response.Header
	}
	if _, err := http.ParseTime(header(shortVerb, "/nil", "").Get("Date")); err != nil {
		t.Errorf("Date of the status 204: %v", err)
	}
}

// savingClient returns a client that uses all ways to save bytes.
func savingClient(t *testing.T) *Client {
	t.Helper()
	o := DefaultClientOptions()
	o.Brief, o.Packed, o.Cluster = true, "echo", "ours"
	client, err := NewClient(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

// The proxy ends the connection when it sees the short form.
func TestShortFormBehindAProxy(t *testing.T) {
	for name, end := range map[string]func(*net.TCPConn) error{
		"close":   func(*net.TCPConn) error { return nil },
		"reset":   func(c *net.TCPConn) error { return c.SetLinger(0) },
		"no HTTP": func(c *net.TCPConn) error { _, err := c.Write([]byte("what?\n")); return err },
	} {
		t.Run(name, func(t *testing.T) {
			var shortCalls atomic.Int32
			h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodPost {
					w.Header().Set(identityHeader, "1")
					send(w, nilAnswer, false)
					return
				}
				shortCalls.Add(1)
				conn, _, err := http.NewResponseController(w).Hijack()
				if err == nil {
					err = errors.Join(end(conn.(*net.TCPConn)), conn.Close())
				}
				if err != nil {
					t.Error(err)
				}
			}))
			defer h.Close()
			client := savingClient(t)
			for i := range 4 {
				_, err := client.CallShort(t.Context(), h.Listener.Addr().String(), "echo", "nil")
				if short := shortCalls.Swap(0) > 0; err != nil || short != (i == 1) {
					t.Errorf("call %d: %v; it tries the short form: %v, but only call 1 should", i, err, short)
				}
			}
		})
	}
}

// A proxy may make up answers to short calls, but a call succeeds only if it has reached the server.
func TestAProxyCannotAnswerForItsServer(t *testing.T) {
	named := []string{"proxy"}
	for _, proxy := range []struct {
		passed, own []string // the header Server in the server's answers, and in the proxy's own
		always      bool     // it also answers for a server that runs
	}{{nil, nil, true}, {nil, named, true}, {nil, named, false}, {named, named, true}, {named, named, false}} {
		for _, status := range []int{http.StatusOK, http.StatusAccepted, http.StatusNoContent, http.StatusFound} {
			for diesAt := 1; diesAt < 5; diesAt++ {
				var dead, reached atomic.Bool
				server := shortServer(t, "echo")
				h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					switch w.Header()["Server"] = proxy.own; {
					case r.Method != http.MethodPost && (proxy.always || dead.Load()):
						w.WriteHeader(status)
					case dead.Load():
						w.WriteHeader(http.StatusBadGateway)
					default:
						reached.Store(true)
						w.Header()["Server"] = proxy.passed
						server.ServeHTTP(w, r)
					}
				}))
				client := savingClient(t)
				for i := range diesAt + 2 {
					dead.Store(i >= diesAt)
					_, err := client.CallShort(t.Context(), h.Listener.Addr().String(), "echo", "nil")
					if got := reached.Swap(false); (err == nil) != got || got == dead.Load() {
						t.Errorf("%+v, status %d, death at call %d: call %d: %v; reached the server: %v", proxy, status, diesAt, i, err, got)
					}
				}
				h.Close()
			}
		}
	}
}

// A repeated call is late on a long link, which causes more gossip, and so more calls that are large enough for gzip.
func TestGzipIsRejectedOnlyOnce(t *testing.T) {
	for _, status := range []int{http.StatusLengthRequired, http.StatusUnsupportedMediaType, http.StatusBadGateway} {
		h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Content-Encoding") != "" {
				w.WriteHeader(status)
				return
			}
			send(w, nilAnswer, false)
		}))
		defer h.Close()
		client := savingClient(t)
		to := h.Listener.Addr().String()
		if _, err := client.Call(t.Context(), to, "echo", StringValue(strings.Repeat("x", gzipOver))); err != nil {
			t.Fatal(err)
		}
		if !client.lacks.has(unsupportedFeature{to, gzipBody}, time.Now().Add(time.Minute)) {
			t.Errorf("after the status %d, gzip is tried again within a minute", status)
		}
	}
}

// A server behind a load balancer may crash during a short call, and another one then answers the call in XML.
func TestOneFailedShortCallIsSoonForgiven(t *testing.T) {
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost {
			panic(http.ErrAbortHandler)
		}
		w.Header().Set(identityHeader, "1")
		send(w, nilAnswer, false)
	}))
	defer h.Close()
	client := savingClient(t)
	form := unsupportedFeature{h.Listener.Addr().String(), shortVerb}
	for failures := range 3 { // the first call only gets the offer
		if _, err := client.CallShort(t.Context(), form.hostport, "echo", "nil"); err != nil {
			t.Fatal(err)
		}
		if got, want := client.lacks.has(form, time.Now().Add(time.Minute)), failures == 2; got != want {
			t.Errorf("after %d failures the form is given up for long: %v, want %v", failures, got, want)
		}
		client.lacks.set(form, time.Time{}) // as if the time had passed
	}
}
