package server

import (
	"context"
	"net/http"
	"strings"
	"testing"
)

func TestTheLabListensOnLoopback(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var address string
	err := serve(ctx, http.NotFoundHandler(), func(a string) { address = a; stop() })
	if err != nil || !strings.HasPrefix(address, "http://127.0.0.1:") {
		t.Errorf("the lab is at %q, %v, want 127.0.0.1", address, err)
	}
}
