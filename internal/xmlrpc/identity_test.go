package xmlrpc

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestTheOriginalGetsNoIdentity(t *testing.T) {
	for agent, want := range map[string]string{"": "1", "gossiprpc": "1", "Python-xmlrpc/3.11": ""} {
		r := httptest.NewRequest(http.MethodPost, "/RPC2", bytes.NewReader(AppendCall(nil, "echo", StringValue("nil"))))
		r.Header.Set("User-Agent", agent)
		r.Header.Set("Content-Type", "text/xml")
		r.Header.Set(ClusterHeader, "ours")
		w := httptest.NewRecorder()
		if shortServer(t, "echo").ServeHTTP(w, r); w.Code != http.StatusOK || w.Header().Get(identityHeader) != want {
			t.Errorf("%q gets the status %d and %v, want the identity %q", agent, w.Code, w.Header(), want)
		}
	}
}

func TestAnAnswerWithAnIdentityIsWellFormed(t *testing.T) {
	for _, want := range []string{"", "AAECAwT_", "--AB---Cix-"} {
		answer := withIdentity(nilAnswer, http.Header{identityHeader: {want}})
		if document, got := cutIdentity(answer); got != want || !bytes.Equal(document, nilAnswer) {
			t.Errorf("got %q and %s, want %q", got, document, want)
		}
		_, err := ParseAnswer(answer, Limits{DefaultMaxDepth, defaultClientElements})
		for d := xml.NewDecoder(bytes.NewReader(answer)); err == nil; {
			_, err = d.Token()
		}
		if !errors.Is(err, io.EOF) {
			t.Errorf("%s: %v", answer, err)
		}
	}
}
