package xmlrpc

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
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
