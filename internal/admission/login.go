package admission

import (
	"crypto/subtle"
	_ "embed"
	"html/template"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"
)

const (
	passField = "pass" // in the page's link and in the login form
	loginFor  = 30 * 24 * time.Hour
)

//go:embed login.html
var loginForm string

// pass returns a password that opens the web page, and nothing else. Links end up in logs and
// histories, where the key must not be.
func (k key) pass() string { return letters.EncodeToString(k.derive("page pass")[:20]) }

// cookie returns the cookie of a browser that has logged in. Its name depends on the key, because
// browsers share cookies between all ports of a host.
func (k key) cookie() *http.Cookie {
	return &http.Cookie{
		Name: "__Host-gossip-" + letters.EncodeToString(k.derive("page cookie")[:5]), Value: k.pass(),
		Path: "/", MaxAge: int(loginFor.Seconds()), Secure: true, HttpOnly: true, SameSite: http.SameSiteLaxMode,
	}
}

// opens reports whether r has the key's pass, as a cookie or as a bearer token.
func (k key) opens(r *http.Request) bool {
	want := k.cookie()
	if got, err := r.Cookie(want.Name); err == nil && same(got.Value, want.Value) {
		return true
	}
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return strings.EqualFold(scheme, "Bearer") && same(token, want.Value)
}

func same(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// Login returns a handler that shows page only to viewers who have given the key or its pass. Without
// a key it returns page.
func (g *Gate) Login(page http.Handler) http.Handler {
	if !g.keyed() {
		return page
	}
	form := template.Must(template.New("login").Parse(loginForm))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		keys := g.keys.get().keys
		given := strings.ToLower(strings.TrimSpace(r.FormValue(passField)))
		i := slices.IndexFunc(keys, func(k key) bool { return same(given, k.pass()) || same(given, k.text()) })
		if i >= 0 {
			http.SetCookie(w, keys[i].cookie())
			reloadWithoutPass(w, r)
			return
		}
		if slices.ContainsFunc(keys, func(k key) bool { return k.opens(r) }) {
			page.ServeHTTP(w, r)
			return
		}
		h := w.Header()
		h.Set("Content-Type", "text/html; charset=utf-8")
		h.Set("Content-Security-Policy",
			"default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'")
		h.Set("Referrer-Policy", "same-origin") // with no-referrer, browsers hide the form's origin
		h.Set("WWW-Authenticate", `Bearer realm="gossiprpc"`)
		w.WriteHeader(http.StatusUnauthorized)
		if err := form.Execute(w, struct{ Wrong bool }{given != ""}); err != nil {
			g.log.Debug("cannot send the login form", "err", err)
		}
	})
}

// reloadWithoutPass takes the pass out of the browser's address bar. The new address is relative,
// because a proxy may serve the page under another path.
func reloadWithoutPass(w http.ResponseWriter, r *http.Request) {
	_, file := path.Split(r.URL.EscapedPath())
	query := r.URL.Query()
	query.Del(passField)
	w.Header().Set("Location", strings.TrimSuffix("./"+file+"?"+query.Encode(), "?"))
	w.WriteHeader(http.StatusSeeOther)
}
