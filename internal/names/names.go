// Package names looks up host names for calls. It caches addresses, so that a slow name server does
// not stop all calls.
package names

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
)

const (
	// patience is how long Find waits for a new answer while it has an older one.
	patience = 200 * time.Millisecond
	// longest is the timeout of one lookup. A resolver waits 5 s for each name server that is down,
	// and may try each search domain.
	longest = 30 * time.Second
	// slow is the duration from which a lookup is logged, at most once a minute.
	slow      = time.Second
	complains = time.Minute
	// lasts is the default of Resolver.Keep.
	lasts   = 5 * time.Minute
	maxKept = 4096 // hosts
)

// Lookup returns the addresses of a host, as [net.Resolver.LookupNetIP] does for the network "ip".
type Lookup func(ctx context.Context, host string) ([]netip.Addr, error)

// System looks up host with this machine's resolver.
//
// Go reports "not found" if the bare name does not exist, even if the name server has failed for a search domain.
// System therefore confirms that answer with a strict lookup, which returns the failure.
func System(ctx context.Context, host string) ([]netip.Addr, error) {
	usual := net.DefaultResolver
	addrs, err := usual.LookupNetIP(ctx, "ip", host)
	if !isNotFound(err) {
		return addrs, err
	}
	strict := net.Resolver{PreferGo: usual.PreferGo, Dial: usual.Dial, StrictErrors: true}
	return strict.LookupNetIP(ctx, "ip", host)
}

func isNotFound(err error) bool {
	dns, ok := errors.AsType[*net.DNSError](err)
	return ok && dns.IsNotFound
}

// Resolver looks up hosts and caches their latest addresses. It is safe for concurrent use.
type Resolver struct {
	// Keep is how long a cached answer can replace a new one. It must be set before the first call.
	Keep time.Duration

	lookup Lookup
	log    *slog.Logger
	asking singleflight.Group

	mu         sync.Mutex
	kept       map[string]answer
	complained time.Time
}

type answer struct {
	addrs []netip.Addr
	at    time.Time
}

// New returns a Resolver that uses l and logs slow lookups.
func New(l Lookup, log *slog.Logger) *Resolver {
	return &Resolver{Keep: lasts, lookup: l, log: log, kept: map[string]answer{}}
}

// Find returns the addresses of host.
//
// It starts a new lookup each time, because a restarted container may have a new address. The
// lookup goes on when ctx is cancelled, so that later calls can use its answer. If the lookup is
// late or the name server fails, Find returns the cached addresses. A slow name server therefore
// makes some calls fail, but never all.
func (r *Resolver) Find(ctx context.Context, host string) ([]netip.Addr, error) {
	if a, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{a}, nil
	}
	result := r.asking.DoChan(host, func() (any, error) { return r.ask(context.WithoutCancel(ctx), host) })
	last, known := r.Last(host, r.Keep)
	var late <-chan time.Time
	if known {
		wait := patience
		if end, bounded := ctx.Deadline(); bounded {
			wait = min(wait, time.Until(end)/2) // the call needs the rest
		}
		late = time.After(wait)
	}
	select {
	case got := <-result:
		if got.Err == nil {
			return got.Val.([]netip.Addr), nil
		}
		if known && !isNotFound(got.Err) {
			return last, nil
		}
		return nil, got.Err
	case <-late:
		return last, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("look up %s: %w", host, ctx.Err())
	}
}

func (r *Resolver) ask(ctx context.Context, host string) ([]netip.Addr, error) {
	ctx, cancel := context.WithTimeout(ctx, longest)
	defer cancel()
	began := time.Now()
	addrs, err := r.lookup(ctx, host)
	now := time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	if took := now.Sub(began); took >= slow && now.Sub(r.complained) >= complains {
		r.complained = now
		r.log.Warn("slow lookup of a host name; is a name server of this machine down?",
			"host", host, "took", took.Round(time.Millisecond))
	}
	if err != nil {
		return nil, err
	}
	_, known := r.kept[host]
	if !known && len(r.kept) >= maxKept {
		maps.DeleteFunc(r.kept, func(_ string, a answer) bool { return now.Sub(a.at) >= lasts })
	}
	if known || len(r.kept) < maxKept { // new names do not evict others
		r.kept[host] = answer{addrs, now}
	}
	return addrs, nil
}

// Last returns the cached addresses of host without a lookup. ok is false if there are none younger
// than age.
func (r *Resolver) Last(host string, age time.Duration) (addrs []netip.Addr, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a, known := r.kept[host]
	return a.addrs, known && time.Since(a.at) < age
}
