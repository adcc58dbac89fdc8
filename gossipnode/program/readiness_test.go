package program

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"gossiprpc/internal/admission"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// Package harness/e2e/outputs has the other detectors and mistakes.
func TestReadinessGivesTheReason(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "other.key", admission.NewKey())
	first := needs.Port(t)
	seed, dark := fmt.Sprint("127.0.0.1:", first), needs.Address(t)
	for _, c := range []struct {
		port        int
		flags, want string
	}{
		{first, "--seeds " + seed, "ok"},
		{needs.Port(t), "--seeds " + dark, "the node has not joined: no other node has answered at " + dark},
		{needs.Port(t), "--key-file other.key --seeds " + seed, "the node has not joined: cannot call " + seed},
		{needs.Port(t), "--seeds " + seed, "ok"},
	} {
		metrics := needs.Address(t)
		flags := fmt.Sprintf("--advertise 127.0.0.1 --port %d --protocol swim --profile lan --metrics %s ", c.port, metrics)
		s := begin(t, strings.Fields(flags+c.flags)...)
		defer s.exit(t)
		defer s.cancel()
		eventually(t, "/readyz says "+c.want, func() bool { return strings.HasPrefix(readiness(t, metrics), c.want) })
	}
}

func readiness(t *testing.T, metrics string) string {
	t.Helper()
	client := http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true}}
	answer, err := client.Get("http://" + metrics + "/readyz")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
