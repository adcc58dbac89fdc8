package program

import (
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/admission"
	"gossiprpc/internal/needs"
)

// browser returns a client with cookies that accepts only the certificate with this fingerprint.
func browser(t *testing.T, fingerprint string) *http.Client {
	t.Helper()
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	return &http.Client{Jar: jar, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{
		InsecureSkipVerify: true, VerifyConnection: func(s tls.ConnectionState) error {
			if got := fmt.Sprintf("%x", sha256.Sum256(s.PeerCertificates[0].Raw)); got != fingerprint {
				return fmt.Errorf("the certificate has the fingerprint %s, want %s", got, fingerprint)
			}
			return nil
		},
	}}}
}

// shown returns the status, the last address and the text of an answer, or the error.
func shown(answer *http.Response, err error) string {
	if err != nil {
		return err.Error()
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%d %s %s", answer.StatusCode, answer.Request.URL, text)
}

func TestAKeyLocksThePage(t *testing.T) {
	key := admission.NewKey()
	t.Setenv(admission.KeyVariable, key)
	gate, err := admission.New(admission.Settings{Secret: key}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	own, fingerprint := needs.Address(t), gate.PageFingerprint()
	p := startMonitor(t, "--protocol", "rr", "--web", own)
	p.stderr.await(t, "web UI on "+gate.PageLink(own)+"\n")
	p.stderr.await(t, fingerprint)
	apart := needs.Address(t)
	startPage(t, apart, "--monitor", p.monitor.HostPort)
	_, pass, _ := strings.Cut(gate.PageLink(own), "pass=")
	if strings.Contains(key, pass[:8]) || admission.ContainsKey(pass) {
		t.Errorf("the link has the key: %s", pass)
	}
	for _, at := range []string{own, apart} {
		page := "https://" + at
		want := func(status int, path, text, got string) {
			t.Helper()
			if !strings.HasPrefix(got, fmt.Sprintf("%d %s%s ", status, page, path)) || !strings.Contains(got, text) {
				t.Errorf("%.200s\nwant %d at %s with %q", got, status, path, text)
			}
		}
		b := browser(t, fingerprint)
		for path := range strings.FieldsSeq("/ /?pass= /plain /suspect_matrix /api/v1/events /api/v1/snapshot") {
			want(401, path, "needs a key", shown(b.Get("http://"+at+path)))
		}
		want(401, "/", "does not open", shown(b.PostForm(page+"/", url.Values{"pass": {admission.NewKey()}})))
		want(200, "/plain", "", shown(b.PostForm(page+"/plain", url.Values{"pass": {key + " "}})))
		want(200, "/fault_vector", "[]", shown(b.Get(page+"/fault_vector")))
		want(200, "/", "", shown(browser(t, fingerprint).Get(gate.PageLink(at))))

		r, err := http.NewRequest(http.MethodGet, page+"/fault_vector", nil)
		if err != nil {
			t.Fatal(err)
		}
		cookie := b.Jar.Cookies(r.URL)[0].Name + "="
		for token, status := range map[string]int{pass: 200, pass[1:]: 401, "": 401} {
			ways := []http.Header{{"Authorization": {"Bearer " + token}}, {"Cookie": {cookie + token}}}
			for _, r.Header = range ways {
				want(status, "/fault_vector", "", shown(browser(t, fingerprint).Do(r)))
			}
		}
	}
}

func TestANewKeyGivesThePageANewLink(t *testing.T) {
	file, at := filepath.Join(t.TempDir(), "key"), needs.Address(t)
	newKey := func() *admission.Gate {
		key := admission.NewKey()
		gate, err := admission.New(admission.Settings{Secret: key}, slog.New(slog.DiscardHandler))
		if err == nil {
			err = os.WriteFile(file, []byte(key), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		return gate
	}
	oldLink := newKey().PageLink(at)
	p := startMonitor(t, "--protocol", "rr", "--web", at, "--key-file", file)
	p.stderr.await(t, oldLink)
	next := newKey()
	b := browser(t, next.PageFingerprint())
	tick, late := time.Tick(100*time.Millisecond), time.After(time.Minute)
	for !strings.HasPrefix(shown(b.Get(oldLink)), "401 ") {
		select {
		case <-tick:
		case <-late:
			t.Fatalf("the old link gives %.200s", shown(b.Get(oldLink)))
		}
	}
	if got := shown(b.Get(next.PageLink(at))); !strings.HasPrefix(got, "200 ") {
		t.Errorf("the new link gives %.200s", got)
	}
	p.stderr.await(t, next.PageLink(at))
}
