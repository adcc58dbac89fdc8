package xmlrpc

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

func TestSmallCallsDoNotWaitForLargeOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := NewMemory(1 << 20)
		ctx := t.Context()
		take := func(ctx context.Context, document int64) (reservation, error) {
			return m.forCall(document).takeToRead(ctx, document)
		}
		large, err := take(ctx, 1<<40) // more than the whole budget
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if _, err := take(ctx, unreckoned+1); !errors.Is(err, errBusy) || time.Since(began) != patience {
			t.Errorf("beside a large call: %v after %v", err, time.Since(began))
		}
		var small [60]reservation
		for i := range small {
			if small[i], err = take(ctx, 100); err != nil {
				t.Fatal(err)
			}
		}
		canceled, cancel := context.WithCancel(ctx)
		var waiting sync.WaitGroup
		waiting.Go(func() {
			if _, err := take(canceled, 1<<20); !errors.Is(err, context.Canceled) {
				t.Errorf("%v, want the context's error", err)
			}
		})
		waiting.Go(func() {
			next, err := take(ctx, 1<<20)
			if err != nil {
				t.Error(err)
			}
			next.keep(0)
		})
		synctest.Wait()
		cancel()
		large.keep(0)
		waiting.Wait()
		for i := range small {
			small[i].keep(0)
		}
		if !m.Free() {
			t.Error("not all is given back")
		}
	})
}

// TestCallsNeverHoldMoreThanThereIs runs concurrent calls of all sizes and checks the total of
// their memory.
func TestCallsNeverHoldMoreThanThereIs(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		synctest.Test(t, func(*testing.T) {
			m := NewMemory(MinMemory)
			var mu sync.Mutex
			held := int64(0)
			add := func(bytes int64) {
				mu.Lock()
				defer mu.Unlock()
				if held += bytes; held > MinMemory {
					r.Errorf("%d of %d bytes are held", held, MinMemory)
				}
			}
			var all sync.WaitGroup
			for range rapid.IntRange(1, 30).Draw(r, "calls") {
				document := rapid.Int64Range(1, 1<<16).Draw(r, "document")
				rest := rapid.Int64Range(0, 1<<16).Draw(r, "rest")
				start := time.Duration(rapid.IntRange(0, 50).Draw(r, "start")) * 100 * time.Millisecond
				hold := time.Duration(rapid.IntRange(0, 30).Draw(r, "hold")) * 100 * time.Millisecond
				all.Go(func() {
					time.Sleep(start) //nolint:forbidigo // of the bubble's clock
					c, err := m.forCall(document).takeToRead(context.Background(), document)
					if err != nil {
						return
					}
					add(c.bytes)
					time.Sleep(hold) //nolint:forbidigo // of the bubble's clock
					add(min(rest, c.bytes) - c.bytes)
					c.keep(rest)
					time.Sleep(hold) //nolint:forbidigo // of the bubble's clock
					add(-c.bytes)
					c.keep(0)
				})
			}
			all.Wait()
			if !m.Free() {
				r.Error("not all is given back")
			}
		})
	})
}

// watched records whether memory is reserved while an answer is sent.
type watched struct {
	*httptest.ResponseRecorder
	memory *Memory
	free   bool
}

func (w *watched) Write(b []byte) (int, error) {
	w.free = w.memory.Free()
	return w.ResponseRecorder.Write(b)
}

// TestSmallAnswersHoldNoRoom checks that callers that never read their answers do not block heartbeats.
func TestSmallAnswersHoldNoRoom(t *testing.T) {
	o := DefaultServerOptions()
	o.Memory = NewMemory(MinMemory)
	answer := func(v Value, err error) Method {
		return Func(func(context.Context, []Value) (Value, error) { return v, err })
	}
	s, err := NewServer(Methods{
		"nil": answer(NilValue(), nil), "text": answer(StringValue("x"), nil), "fails": answer(Value{}, errors.New("no")),
		"large": answer(StringValue(strings.Repeat("x", 1<<15)), nil),
	}, o)
	if err != nil {
		t.Fatal(err)
	}
	s.answers["large"].Store(1 << 15)
	for _, method := range []string{"nil", "text", "fails", "unknown", "<", "large", "large"} {
		r := httptest.NewRequest(http.MethodPost, "/", strings.NewReader("<methodCall><methodName>"+method+"</methodName></methodCall>"))
		r.Header.Set("Content-Type", "text/xml")
		w := &watched{ResponseRecorder: httptest.NewRecorder(), memory: o.Memory}
		s.ServeHTTP(w, r)
		if w.free != (method != "large") || !o.Memory.Free() {
			t.Errorf("%s: room is free while the answer is sent: %t, and afterwards: %t", method, w.free, o.Memory.Free())
		}
	}
}

// TestASlowReaderBlocksNoCalls makes a large call while a large answer is being sent.
func TestASlowReaderBlocksNoCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := DefaultServerOptions()
		o.Memory = NewMemory(MinMemory)
		s, err := NewServer(Methods{
			"question": Func(func(context.Context, []Value) (Value, error) { return StringValue(strings.Repeat("x", MinMemory)), nil }),
			"report":   Func(func(context.Context, []Value) (Value, error) { return NilValue(), nil }),
		}, o)
		if err != nil {
			t.Fatal(err)
		}
		call := func(w http.ResponseWriter, document string) {
			r := httptest.NewRequest(http.MethodPost, "/", strings.NewReader(document))
			r.Header.Set("Content-Type", "text/xml")
			s.ServeHTTP(w, r)
		}
		for range 2 { // the first call sets the expected answer size
			call(&slowReader{httptest.NewRecorder(), func() {
				w := httptest.NewRecorder()
				call(w, "<methodCall><methodName>report</methodName></methodCall>"+strings.Repeat(" ", 2*unreckoned))
				if w.Code != http.StatusOK {
					t.Errorf("status %d", w.Code)
				}
			}}, "<methodCall><methodName>question</methodName></methodCall>")
		}
	})
}

// slowReader is a caller that does something else before it reads the answer.
type slowReader struct {
	*httptest.ResponseRecorder
	before func()
}

func (w *slowReader) Write(b []byte) (int, error) {
	w.before()
	return w.ResponseRecorder.Write(b)
}

// TestPerByteCoversWhatReadingCosts reads documents with the shortest possible values.
func TestPerByteCoversWhatReadingCosts(t *testing.T) {
	for name, value := range map[string]string{
		"values":  "<array><data>" + string(bytes.Repeat([]byte("<value/>"), 100_000)) + "</data></array>",
		"members": "<struct>" + string(bytes.Repeat([]byte("<member><name/><value/></member>"), 100_000)) + "</struct>",
	} {
		document := []byte("<methodCall><methodName>x</methodName><params><param><value>" + value + "</value></param></params></methodCall>")
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if _, _, err := ParseCall(document, DefaultLimits()); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		cost := int64(after.TotalAlloc - before.TotalAlloc)
		// Two thirds of the allocations are earlier sizes of the slice, which can be collected.
		if most := int64(PerByte * len(document)); cost == 0 || cost > 3*most {
			t.Errorf("%s: reading allocates %d bytes, want at most three times %d", name, cost, most)
		}
	}
}

func TestMethodIn(t *testing.T) {
	for head, want := range map[string]string{
		"<?xml version='1.0'?>\n<methodCall>\n<methodName>acceptSyn</methodName>": "acceptSyn",
		"<m:methodCall><m:methodName a='b'>x</m:methodName>":                      "x",
		"<methodCall><methodName>cut":                                             "", "<methodCall>": "", "": "", "<methodName": "",
	} {
		if got := methodIn([]byte(head)); got != want {
			t.Errorf("%q: %q, want %q", head, got, want)
		}
	}
}

// TestNoRoom calls a server whose large calls use up the memory budget.
func TestNoRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := DefaultServerOptions()
		o.Memory = NewMemory(MinMemory)
		s, err := NewServer(Methods{
			"small": Func(func(context.Context, []Value) (Value, error) { return NilValue(), nil }),
			"large": Func(func(context.Context, []Value) (Value, error) { return StringValue(strings.Repeat("x", 1<<15)), nil }),
		}, o)
		if err != nil {
			t.Fatal(err)
		}
		call := func(name string, spaces int) (status int, took time.Duration) {
			body := "<methodCall><methodName>" + name + "</methodName></methodCall>" + strings.Repeat(" ", spaces)
			r := httptest.NewRequest(http.MethodPost, "/", strings.NewReader(body))
			r.Header.Set("Content-Type", "text/xml")
			w := httptest.NewRecorder()
			began := time.Now()
			s.ServeHTTP(w, r)
			return w.Code, time.Since(began)
		}
		if status, _ := call("large", 0); status != http.StatusOK { // sets the expected answer size
			t.Fatal(status)
		}
		held, err := o.Memory.large.take(t.Context(), MinMemory)
		if err != nil {
			t.Fatal(err)
		}
		sent, err := o.Memory.sent.take(t.Context(), MinMemory)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			name   string
			spaces int
			busy   bool
		}{
			{"small", 0, false},
			{"small", 10_000, true},
			{"large", 0, true},
			{"<!-- <methodName>small< --><![CDATA[large]]>", 0, true},
			{"<![CDATA[small]]>", 0, false},
			{"unknown", 0, false},
		} {
			status, took := call(c.name, c.spaces)
			if c.busy && (status != http.StatusServiceUnavailable || took != patience) || !c.busy && (status != http.StatusOK || took > 0) {
				t.Errorf("%s with %d spaces: status %d after %v, busy: %t", c.name, c.spaces, status, took, c.busy)
			}
		}
		var waiting sync.WaitGroup
		waiting.Go(func() { call("large", 8_000) })
		synctest.Wait()
		if status, took := call("small", 0); status != http.StatusOK || took > 0 {
			t.Errorf("a small call beside one that waits for a large answer: status %d after %v", status, took)
		}
		waiting.Wait()
		held.keep(0)
		sent.keep(0)
		if !o.Memory.Free() {
			t.Error("not all is given back")
		}
	})
}

// pipes is a listener whose connections have no buffers. A write blocks until the other side reads.
type pipes chan net.Conn

func (p pipes) Accept() (net.Conn, error) {
	if c, open := <-p; open {
		return c, nil
	}
	return nil, net.ErrClosed
}
func (p pipes) Close() error { return nil }
func (pipes) Addr() net.Addr { return &net.UnixAddr{} }

// TestAProcessCallsItself has a client call a server with the same memory budget, as in a monitor
// that serves its own page.
func TestAProcessCallsItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		memory := NewMemory(MinMemory)
		random := make([]byte, MinMemory)               // cannot be compressed
		_, _ = rand.NewChaCha8([32]byte{}).Read(random) // never fails
		o := DefaultServerOptions()
		o.Memory = memory
		s, err := NewServer(Methods{
			"large": Func(func(context.Context, []Value) (Value, error) { return Base64Value(random), nil }),
		}, o)
		if err != nil {
			t.Fatal(err)
		}
		l := make(pipes)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- s.Serve(ctx, l) }()
		calls := DefaultClientOptions()
		calls.Memory = memory
		calls.Dial = func(context.Context, string, string) (net.Conn, error) {
			ours, theirs := net.Pipe()
			l <- theirs
			return ours, nil
		}
		c, err := NewClient(calls)
		if err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if v, err := c.Call(t.Context(), "itself:1", "large"); err != nil || !bytes.Equal(v.Bytes, random) {
				t.Errorf("%d bytes, %v", len(v.Bytes), err)
			}
		}
		c.Close()
		cancel()
		close(l)
		if err := <-ended; err != nil && !errors.Is(err, net.ErrClosed) {
			t.Error(err)
		}
		if !memory.Free() {
			t.Error("not all is given back")
		}
	})
}
