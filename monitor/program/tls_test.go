package program

import (
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/internal/authority"
	"gossiprpc/internal/needs"
)

// TestThePageAsksAMonitorThatSpeaksTLS checks that a page can read a monitor that uses TLS:
// the one in its own process, and another one with the page's certificate.
func TestThePageAsksAMonitorThatSpeaksTLS(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "lab")
	a, err := authority.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := a.Issue("monitor-node", "monitor-node", "127.0.0.1"); err != nil {
		t.Fatal(err)
	}
	if err := a.Issue("page"); err != nil {
		t.Fatal(err)
	}
	own := needs.Address(t)
	secure := append(authority.Flags(dir, "monitor-node"), "--cluster", "lab", "--protocol", "rr")
	p := startMonitor(t, append(secure, "--web", own)...)
	p.stderr.await(t, "web UI on http://"+own+"\n")
	if text, err := get(t, "127.0.0.1", "http://"+own+"/fault_vector"); err != nil || text != "[]" {
		t.Errorf("its own page says %q, %v", text, err)
	}
	if _, err := p.monitor.FaultVector(t.Context()); err == nil || !strings.Contains(err.Error(), "400 Bad Request") {
		t.Errorf("a plain question: error %v", err)
	}
	for _, c := range []struct {
		cluster, want string
	}{{"lab", "[]"}, {"other", `the call is from cluster "other"`}} {
		other := needs.Address(t)
		startPage(t, other, append(authority.Flags(dir, "page"), "--cluster", c.cluster, "--monitor", p.monitor.HostPort)...)
		if text, err := get(t, "127.0.0.1", "http://"+other+"/fault_vector"); err != nil || !strings.Contains(text, c.want) {
			t.Errorf("a page of cluster %s says %q, %v", c.cluster, text, err)
		}
	}
}
