package xmlrpc

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
)

// digitsOf returns a text that compresses about as well as gossip does.
func digitsOf(count int) string { return fmt.Sprint(rand.New(rand.NewPCG(1, 2)).Perm(count)) }

// lengthServer has the methods "a" and "b", which return the length of their text.
func lengthServer(t *testing.T, m *Memory) *Server {
	t.Helper()
	length := Func(func(_ context.Context, args []Value) (Value, error) {
		return StringValue(fmt.Sprint(len(args[0].Str))), nil
	})
	o := DefaultServerOptions()
	o.Memory = m
	s, err := NewServer(map[string]Method{"a": length, "b": length}, o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// A caller that loses power in the middle of a call must not hold up the others.
func TestCompressedCallsAreReadTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := NewMemory(DefaultMemory)
		s, body := lengthServer(t, m), pack(AppendCall(nil, "a", StringValue(digitsOf(15_000))))
		var calls sync.WaitGroup
		var callers []*io.PipeWriter
		for i := range 8 {
			from, to := io.Pipe()
			r, w := httptest.NewRequest(http.MethodPost, "/RPC2", from), httptest.NewRecorder()
			r.ContentLength, r.Header = int64(len(body)), http.Header{"Content-Encoding": {"gzip"}}
			calls.Go(func() {
				defer from.Close()
				if s.exchange(w, r); w.Code != http.StatusOK {
					t.Errorf("call %d: status %d, %s", i, w.Code, w.Body)
				}
			})
			if _, err := to.Write(body[:len(body)-1]); err != nil {
				t.Errorf("call %d is not read while the earlier ones arrive: %v", i, err)
			}
			callers = append(callers, to)
		}
		for _, to := range callers {
			if _, err := to.Write(body[len(body)-1:]); err != nil {
				t.Error(err)
			}
		}
		if calls.Wait(); !m.Free() {
			t.Error("not all memory is given back")
		}
	})
}

func TestWhichCallsAreCompressed(t *testing.T) {
	s, encodings := lengthServer(t, NewMemory(DefaultMemory)), make(chan string, 1)
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		encodings <- r.Header.Get("Content-Encoding")
		s.ServeHTTP(w, r)
	}))
	defer h.Close()
	o := DefaultClientOptions()
	o.Packed = "a"
	client, err := NewClient(o)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for _, c := range []struct{ method, text, want string }{
		{"a", digitsOf(100), ""},
		{"b", digitsOf(1000), ""},
		{"a", digitsOf(1000), "gzip"},
		{"a", digitsOf(5000), "gzip"},
		{"a", strings.Repeat("0", 1<<20), "gzip"},
	} {
		got, err := client.Call(t.Context(), h.Listener.Addr().String(), c.method, StringValue(c.text))
		if err != nil {
			t.Fatal(err)
		}
		if encoding := <-encodings; encoding != c.want || got.Str != fmt.Sprint(len(c.text)) {
			t.Errorf("%s with %d bytes: %s arrive as %q, want %q", c.method, len(c.text), got.Str, encoding, c.want)
		}
	}
}
