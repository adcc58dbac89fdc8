package server

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"time"

	"gossiprpc/internal/webguard"
)

const anyPort = "127.0.0.1:0"

// serve serves the page on a free port of 127.0.0.1 until ctx ends. ready receives the page's
// address, which has no path.
func serve(ctx context.Context, handler http.Handler, ready func(address string)) error {
	return serveAt(ctx, anyPort, handler, ready)
}

// serveAt is like serve, but tries the wanted address first.
func serveAt(ctx context.Context, wanted string, handler http.Handler, ready func(address string)) error {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", wanted)
	if err != nil {
		l, err = new(net.ListenConfig).Listen(ctx, "tcp", anyPort)
	}
	if err != nil {
		return fmt.Errorf("web UI: %w", err)
	}
	server := &http.Server{
		Handler: onlyHere(l.Addr().String(), handler), ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute,
		BaseContext: func(net.Listener) context.Context { return ctx },
	}
	ready("http://" + l.Addr().String()) // the listener already accepts connections
	return webguard.Until(ctx, l, server)
}

// onlyHere refuses requests that other web pages make. It checks the Origin header, and also the
// Host header because of DNS rebinding: another page could point its own host name at this machine.
func onlyHere(address string, h http.Handler) http.Handler {
	_, port, _ := net.SplitHostPort(address) // cannot fail, because it is a listener's address
	here := map[string]bool{address: true, net.JoinHostPort("localhost", port): true}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !here[r.Host] {
			text := fmt.Sprintf("host %q: the web UI is at %s only", r.Host, address)
			http.Error(w, text, http.StatusMisdirectedRequest)
			return
		}
		if origin := r.Header.Get("Origin"); origin != "" && origin != "http://"+r.Host && !webguard.BehindProxy(r) {
			http.Error(w, fmt.Sprintf("origin %q: requests from other pages are refused", origin), http.StatusForbidden)
			return
		}
		h.ServeHTTP(w, r)
	})
}
