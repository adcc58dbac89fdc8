package names_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/internal/names"
)

// server is a slow name server that gives the same answer for every name.
type server struct {
	mu    sync.Mutex
	takes time.Duration
	addr  netip.Addr
	err   error
	asked int
}

func (s *server) set(change func(*server)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(s)
}

func (s *server) lookup(ctx context.Context, _ string) ([]netip.Addr, error) {
	s.mu.Lock()
	s.asked++
	takes, addr, err := s.takes, s.addr, s.err
	s.mu.Unlock()
	select {
	case <-time.After(takes):
		return []netip.Addr{addr}, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

var one, two = netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("10.0.0.2")

// find looks up a host for a call with a timeout of one second.
func find(r *names.Resolver) ([]netip.Addr, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return r.Find(ctx, "node1")
}

// TestSlowNameServer has a name server that answers after five seconds, as if another one were
// down. Calls have a timeout of one second, and only the first ones fail.
func TestSlowNameServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{takes: 5 * time.Second, addr: one}
		var log bytes.Buffer
		r := names.New(s.lookup, slog.New(slog.NewTextHandler(&log, nil)))
		for i := range 100 {
			addrs, err := find(r)
			if i < 4 && !errors.Is(err, context.DeadlineExceeded) || i > 4 && (err != nil || !slices.Equal(addrs, []netip.Addr{one})) {
				t.Errorf("call %d: %v, %v", i, addrs, err)
			}
			<-time.After(time.Millisecond)
		}
		<-time.After(time.Minute) // let the last lookup end
		if n := strings.Count(log.String(), "host=node1 took=5s"); n != 1 {
			t.Errorf("the log speaks of it %d times, want once in the first minute:\n%s", n, &log)
		}
	})
}

// TestNewAddress checks that a new address is used at once, or as soon as a slow name server has
// sent it.
func TestNewAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{addr: one}
		r := names.New(s.lookup, slog.New(slog.DiscardHandler))
		expect := func(want netip.Addr) {
			t.Helper()
			if addrs, err := find(r); err != nil || !slices.Equal(addrs, []netip.Addr{want}) {
				t.Errorf("%v, %v, want %v", addrs, err, want)
			}
		}
		expect(one)
		s.set(func(s *server) { s.addr = two })
		expect(two)
		s.set(func(s *server) { s.addr, s.takes = one, 3*time.Second })
		expect(two)
		<-time.After(5 * time.Second)
		expect(one)
		<-time.After(5 * time.Second) // let the last lookup end
	})
}

// TestFailingNameServer checks that cached addresses are used for five minutes while the name
// server fails, but not if it answers that the host does not exist.
func TestFailingNameServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{addr: one}
		r := names.New(s.lookup, slog.New(slog.DiscardHandler))
		if _, err := find(r); err != nil {
			t.Fatal(err)
		}
		s.set(func(s *server) { s.err = &net.DNSError{Err: "server misbehaving", IsTemporary: true} })
		if addrs, err := find(r); err != nil || !slices.Equal(addrs, []netip.Addr{one}) {
			t.Errorf("while the server fails: %v, %v", addrs, err)
		}
		gone := &net.DNSError{Err: "no such host", IsNotFound: true}
		s.set(func(s *server) { s.err = gone })
		if _, err := find(r); !errors.Is(err, gone) {
			t.Errorf("a name that is gone: %v", err)
		}
		s.set(func(s *server) { s.err = &net.DNSError{Err: "server misbehaving", IsTemporary: true} })
		<-time.After(5 * time.Minute)
		if addrs, err := find(r); err == nil {
			t.Errorf("an answer of five minutes ago still counts: %v", addrs)
		}
	})
}

// TestNewNamesPushOutNoOldOnes looks up more names than the cache can hold.
func TestNewNamesPushOutNoOldOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{addr: one}
		r := names.New(s.lookup, slog.New(slog.DiscardHandler))
		kept := func() (n int) {
			for i := range 5000 {
				if _, ok := r.Last(strconv.Itoa(i), time.Minute); ok {
					n++
				}
			}
			return n
		}
		for range 2 { // in the second round all cached names have expired
			if _, err := find(r); err != nil {
				t.Fatal(err)
			}
			for i := range 5000 {
				if _, err := r.Find(t.Context(), strconv.Itoa(i)); err != nil {
					t.Fatal(err)
				}
			}
			if _, ok := r.Last("node1", time.Minute); !ok || kept() != 4095 {
				t.Errorf("node1 is kept: %t, and of 5000 others %d", ok, kept())
			}
			<-time.After(5 * time.Minute)
			if _, ok := r.Last("node1", time.Minute); ok {
				t.Error("node1 is kept for more than a minute")
			}
		}
	})
}

func TestAddressesAreNotLookedUp(t *testing.T) {
	s := &server{}
	r := names.New(s.lookup, slog.New(slog.DiscardHandler))
	for _, text := range []string{"10.0.0.1", "::1", "fe80::1%eth0"} {
		if addrs, err := r.Find(t.Context(), text); err != nil || len(addrs) != 1 || addrs[0].String() != text || s.asked > 0 {
			t.Errorf("%s: %v, %v, asked %d times", text, addrs, err, s.asked)
		}
	}
}

// Under the profile lan, a whole call has only 200 ms.
func TestASlowLookupLeavesHalfOfACallsTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{takes: time.Second, addr: one}
		r := names.New(s.lookup, slog.New(slog.DiscardHandler))
		if _, err := r.Find(t.Context(), "seed"); err != nil {
			t.Fatal(err)
		}
		for _, timeout := range []time.Duration{50 * time.Millisecond, 200 * time.Millisecond, 3 * time.Second} {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			began := time.Now()
			got, err := r.Find(ctx, "seed")
			cancel()
			if took := time.Since(began); !slices.Equal(got, []netip.Addr{one}) || took > timeout/2 {
				t.Errorf("a call of %v got %v, %v after %v, want %v within half its time", timeout, got, err, took, one)
			}
			<-time.After(s.takes) // the lookup ends
		}
	})
}
