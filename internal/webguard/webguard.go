// Package webguard protects the handlers of a web page. It admits only requests that were made for
// this page, by the page itself or by somebody who opens it. It also limits their rate, and sets
// the headers that keep other pages out.
package webguard

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"gossiprpc/internal/conns"
	"gossiprpc/internal/gossip"
)

const (
	// Viewers is the connection limit of a page's server. A browser opens up to six connections,
	// and keeps one.
	Viewers = 256
	// maxRequest is the largest request body, in bytes.
	maxRequest = 64 << 10
	// maxRequests is how many requests one address may make within span. All viewers behind a
	// gateway share an address, and a page makes one request a second.
	maxRequests = 300
	span        = 3 * time.Second
)

// Guard checks the requests for one page. It is safe for concurrent use.
type Guard struct {
	hosts    []string
	requests conns.RateWindow
}

// New returns a guard for a page that can be requested by IP address, by a loopback name, by the
// machine's own name, and by the names in hosts. Other names are refused, because of DNS rebinding:
// a foreign page could point its own name at this machine and read the page.
func New(hosts ...string) *Guard {
	g := &Guard{hosts: []string{"localhost"}, requests: conns.RateWindow{Span: span}}
	if own, err := os.Hostname(); err == nil {
		hosts = append(hosts, own)
	}
	for _, h := range hosts {
		if h != "" {
			g.hosts = append(g.hosts, strings.ToLower(strings.TrimSuffix(h, ".")))
		}
	}
	return g
}

// ParseHosts parses a comma-separated list of host names, as in --web-host.
func ParseHosts(list string) ([]string, error) {
	if strings.TrimSpace(list) == "" {
		return nil, nil
	}
	var hosts []string
	for h := range strings.SplitSeq(list, ",") {
		h = strings.TrimSpace(h)
		if gossip.CheckHost(h) != nil {
			return nil, fmt.Errorf("%q: want host names without ports, separated by commas", h)
		}
		hosts = append(hosts, h)
	}
	return hosts, nil
}

// Page returns a handler that passes admitted requests to h.
func (g *Guard) Page(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		secure(w.Header())
		if status, why := g.refuses(r); status != 0 {
			http.Error(w, why, status)
			return
		}
		r.Body = http.MaxBytesReader(w, r.Body, maxRequest)
		h.ServeHTTP(w, r)
	})
}

// secure sets the headers that make browsers isolate the page from others.
func secure(h http.Header) {
	for name, value := range map[string]string{
		"Content-Security-Policy": "default-src 'self'; object-src 'none'; base-uri 'none'; " +
			"form-action 'self'; frame-ancestors 'none'",
		"Cross-Origin-Opener-Policy":   "same-origin",
		"Cross-Origin-Resource-Policy": "same-origin",
		"Permissions-Policy":           "camera=(), geolocation=(), microphone=()",
		"Referrer-Policy":              "no-referrer",
		"X-Content-Type-Options":       "nosniff",
		"X-Frame-Options":              "DENY",
	} {
		h.Set(name, value)
	}
}

// refuses returns the HTTP status and the reason if r is refused, and status 0 if it is admitted.
func (g *Guard) refuses(r *http.Request) (status int, why string) {
	switch {
	case !g.named(r.Host):
		return http.StatusMisdirectedRequest,
			fmt.Sprintf("unknown host name %.100q: use an IP address or localhost, or add the name to --web-host", r.Host)
	case foreign(r):
		return http.StatusForbidden, "requests from other web pages are refused"
	case g.requests.Add(conns.Address(r.RemoteAddr)) > maxRequests:
		return http.StatusTooManyRequests, fmt.Sprintf("more than %d requests in %v", maxRequests, span)
	}
	return 0, ""
}

// named reports whether a request's Host header names this page.
func (g *Guard) named(hostport string) bool {
	host := strings.ToLower(strings.TrimSuffix(conns.Address(hostport), "."))
	if _, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil {
		return true // an IP address cannot be pointed elsewhere
	}
	return slices.Contains(g.hosts, host) || strings.HasSuffix(host, ".localhost")
}

// BehindProxy reports whether a request may have an Origin header that differs from its Host header.
// Proxies such as nginx change the Host header. Browsers then still say that the page itself has made
// the request, if they trust the connection. Elsewhere only scripts are requested with an Origin, and
// these are public.
func BehindProxy(r *http.Request) bool {
	script := r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, ".js")
	return script || r.Header.Get("Sec-Fetch-Site") == "same-origin"
}

// foreign reports whether another page has made the request. A link from another page to this one
// is allowed.
func foreign(r *http.Request) bool {
	if BehindProxy(r) {
		return false
	}
	if origins, there := r.Header["Origin"]; there {
		u, err := url.Parse(origins[0])
		return len(origins) != 1 || err != nil || u.Host == "" || !strings.EqualFold(u.Host, r.Host)
	}
	switch r.Header.Get("Sec-Fetch-Site") {
	case "cross-site", "same-site":
		return r.Header.Get("Sec-Fetch-Mode") != "navigate" || r.Method != http.MethodGet && r.Method != http.MethodHead
	}
	return false
}

// slowest is how long a viewer may take to read an answer. A handler that streams sets
// a deadline of its own for each write.
const slowest = 30 * time.Second

// Serve answers requests from l until ctx ends, and closes l. It keeps at most [Viewers]
// connections.
func Serve(ctx context.Context, l net.Listener, h http.Handler, log *slog.Logger) error {
	table := conns.New(conns.For(Viewers))
	server := &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			conns.Serving(r.Context())
			h.ServeHTTP(w, r)
		}),
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: slowest,
		IdleTimeout: 60 * time.Second, MaxHeaderBytes: 32 << 10,
		ErrorLog:    slog.NewLogLogger(log.Handler(), slog.LevelDebug),
		BaseContext: func(net.Listener) context.Context { return ctx },
		ConnContext: table.ConnContext, ConnState: table.ConnState,
	}
	return Until(ctx, table.Limit(l), server)
}

// Until runs server on l until ctx ends, and closes l. Requests that are still unanswered a second
// later are cut off.
func Until(ctx context.Context, l net.Listener, server *http.Server) error {
	served := make(chan error, 1)
	go func() { served <- server.Serve(l) }()
	select {
	case err := <-served:
		return fmt.Errorf("web UI: %w", err)
	case <-ctx.Done():
	}
	grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	if err := server.Shutdown(grace); err != nil {
		_ = server.Close() // cut off requests that did not end in time
	}
	if err := <-served; !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("web UI: %w", err)
	}
	return nil
}
