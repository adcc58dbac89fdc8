package webguard

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// ask sends a request through g to a handler that answers "seen" and the body.
func ask(g *Guard, method, target string, change func(*http.Request)) *httptest.ResponseRecorder {
	seen := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusRequestEntityTooLarge)
			return
		}
		_, _ = io.WriteString(w, "seen "+string(body))
	})
	r := httptest.NewRequest(method, target, strings.NewReader("body"))
	if change != nil {
		change(r)
	}
	w := httptest.NewRecorder()
	g.Page(seen).ServeHTTP(w, r)
	return w
}

func header(pairs ...string) func(*http.Request) {
	return func(r *http.Request) {
		for i := 0; i < len(pairs); i += 2 {
			r.Header.Set(pairs[i], pairs[i+1])
		}
	}
}

func TestWhoMayLook(t *testing.T) {
	g := New("monitor-node", "Lab.Example.", "")
	for _, c := range []struct {
		name, target string
		change       func(*http.Request)
		want         int
	}{
		{"localhost", "http://localhost:8080/", nil, 200},
		{"below localhost", "http://a.localhost/", nil, 200},
		{"IPv4", "http://192.0.2.7:8080/", nil, 200},
		{"IPv6", "http://[::1]:8080/", nil, 200},
		{"IPv6 without port", "http://[::1]/", nil, 200},
		{"own name", "http://monitor-node:8080/", nil, 200},
		{"listed", "http://LAB.example/", nil, 200},
		{"another name", "http://evil.example/", nil, 421},
		{"a name that ends so", "http://notlocalhost/", nil, 421},
		{"an address as a name's beginning", "http://127.0.0.1.evil.example/", nil, 421},
		{"none", "http://localhost/", func(r *http.Request) { r.Host = "" }, 421},

		{"its own fetch", "http://localhost:8080/", header("Origin", "http://localhost:8080", "Sec-Fetch-Site", "same-origin"), 200},
		{"its own fetch through a proxy", "http://127.0.0.1:8080/", header("Origin", "https://lab.example", "Sec-Fetch-Site", "same-origin"), 200},
		{"its script through a proxy", "http://127.0.0.1:8080/app.js", header("Origin", "http://lab.example"), 200},
		{"another port's", "http://localhost:8080/", header("Origin", "http://localhost:9090"), 403},
		{"another page's", "http://localhost:8080/", header("Origin", "http://evil.example"), 403},
		{"a local file's", "http://localhost:8080/", header("Origin", "null"), 403},
		{"an empty one", "http://localhost:8080/", header("Origin", ""), 403},
		{"two", "http://localhost:8080/", func(r *http.Request) {
			r.Header["Origin"] = []string{"http://localhost:8080", "http://evil.example"}
		}, 403},
		{"typed", "http://localhost:8080/", header("Sec-Fetch-Site", "none", "Sec-Fetch-Mode", "navigate"), 200},
		{"a link elsewhere", "http://localhost:8080/", header("Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate"), 200},
		{"an image elsewhere", "http://localhost:8080/", header("Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "no-cors"), 403},
		{"a script of a neighbour", "http://localhost:8080/", header("Sec-Fetch-Site", "same-site", "Sec-Fetch-Mode", "no-cors"), 403},
	} {
		w := ask(g, http.MethodGet, c.target, c.change)
		if w.Code != c.want || (w.Code == 200) != strings.HasPrefix(w.Body.String(), "seen") {
			t.Errorf("%s: %d %q, want %d", c.name, w.Code, w.Body, c.want)
		}
		for _, h := range []string{
			"Content-Security-Policy", "Referrer-Policy", "X-Content-Type-Options", "X-Frame-Options",
			"Cross-Origin-Opener-Policy", "Cross-Origin-Resource-Policy",
		} {
			if w.Header().Get(h) == "" {
				t.Errorf("%s: no %s", c.name, h)
			}
		}
	}
	if w := ask(g, http.MethodPost, "http://localhost/", header("Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate")); w.Code != 403 {
		t.Errorf("a form of another page: %d", w.Code)
	}
	large := func(r *http.Request) { r.Body = io.NopCloser(strings.NewReader(strings.Repeat("x", maxRequest+1))) }
	if w := ask(g, http.MethodPost, "http://localhost/", large); w.Code != http.StatusRequestEntityTooLarge {
		t.Errorf("a large body: %d", w.Code)
	}
}

func TestAnAddressMayAskSoOften(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := New()
		expect := func(from string, want int) {
			t.Helper()
			w := ask(g, http.MethodGet, "http://localhost/", func(r *http.Request) { r.RemoteAddr = from + ":1" })
			if w.Code != want {
				t.Errorf("%s: %d %q, want %d", from, w.Code, w.Body, want)
			}
		}
		for range maxRequests {
			expect("192.0.2.1", http.StatusOK)
		}
		expect("192.0.2.1", http.StatusTooManyRequests)
		expect("192.0.2.2", http.StatusOK)
		<-time.After(span)
		expect("192.0.2.1", http.StatusOK)
	})
}

func TestParseHosts(t *testing.T) {
	if hosts, err := ParseHosts(" a.example, b "); err != nil || strings.Join(hosts, " ") != "a.example b" {
		t.Errorf("%q, %v", hosts, err)
	}
	if hosts, err := ParseHosts(""); err != nil || hosts != nil {
		t.Errorf("%q, %v", hosts, err)
	}
	for _, bad := range []string{"a,,b", "a:80", "http://a", "a b", "*", strings.Repeat("a", 254)} {
		if _, err := ParseHosts(bad); err == nil || !strings.Contains(err.Error(), "want host names without ports") {
			t.Errorf("%q: %v", bad, err)
		}
	}
}
