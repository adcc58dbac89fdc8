package member_test

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"testing"

	"gossiprpc/internal/needs"
)

// proxy is an HTTP proxy between all members. It may change a request. It returns 0 to pass the request on, a status
// to refuse it with, or hangUp.
type proxy func(r *http.Request) (status int)

const hangUp = -1

func isPacked(r *http.Request) bool { return r.Header.Get("Content-Encoding") != "" }

func refusing(status int, unknown func(*http.Request) bool) proxy {
	return func(r *http.Request) int {
		if unknown(r) {
			return status
		}
		return 0
	}
}

// proxies refuse or rewrite what goes beyond a plain XML-RPC POST.
var proxies = map[string]proxy{
	"refuses gzip":     refusing(http.StatusUnsupportedMediaType, isPacked),
	"fails on gzip":    refusing(http.StatusBadGateway, isPacked),
	"hangs up on gzip": refusing(hangUp, isPacked),
	"unpacks gzip into chunks": func(r *http.Request) int {
		if isPacked(r) {
			body, err := gzip.NewReader(r.Body)
			if err != nil {
				return http.StatusBadRequest
			}
			r.Body, r.ContentLength = body, -1
			r.Header.Del("Content-Encoding")
		}
		return 0
	},
	"drops Content-Encoding": func(r *http.Request) int { r.Header.Del("Content-Encoding"); return 0 },
	"replaces Host":          func(r *http.Request) int { r.Host = "upstream"; return 0 },
	"answers other paths":    refusing(http.StatusNoContent, func(r *http.Request) bool { return r.URL.Path != "/RPC2" }),
	"allows only plain calls": refusing(http.StatusForbidden, func(r *http.Request) bool {
		return isPacked(r) || r.Method != http.MethodPost || r.UserAgent() == ""
	}),
}

var proxyNames = slices.Sorted(maps.Keys(proxies))

// through returns a connection that leads through the world's proxy to the connection to a member.
func (w *world) through(member net.Conn) net.Conn {
	if w.proxy == nil {
		return member
	}
	near, caller := net.Pipe()
	end := func() { _, _ = caller.Close(), member.Close() } // a pipe's Close never fails
	w.readers.Go(func() {
		defer end()
		_, _ = io.Copy(caller, member) // the caller sees any error as the end of its connection
	})
	w.readers.Go(func() {
		defer end()
		for requests := bufio.NewReader(caller); w.proxy.pass(requests, caller, member); {
		}
	})
	return near
}

// pass handles one request, and reports whether the connection stays open.
func (p proxy) pass(requests *bufio.Reader, caller, member io.Writer) bool {
	r, err := http.ReadRequest(requests)
	if err != nil {
		return false
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return false
	}
	if r.Body = http.NoBody; len(body) > 0 {
		r.Body = io.NopCloser(bytes.NewReader(body))
	}
	r.Header.Set("User-Agent", r.UserAgent()) // Write then adds none
	switch status := p(r); status {
	case 0:
		return r.Write(member) == nil
	case hangUp:
		return false
	default:
		return (&http.Response{StatusCode: status, ProtoMajor: 1, ProtoMinor: 1}).Write(caller) == nil
	}
}

func TestBehindAProxy(t *testing.T) {
	needs.Seconds(t)
	for _, name := range proxyNames {
		w := &world{seeds: []int{service}, roundTrip: near, proxy: proxies[name]}
		for _, problem := range w.run(t, needs.BySize(8, 20), func(w *world) {
			pass(5 * fail)
			w.leave(2)
			w.agree()
			pass(10 * fail)
			w.crash(5)
			w.found(5)
			w.rest()
		}) {
			t.Errorf("a proxy that %s: %s", name, problem)
		}
	}
}
