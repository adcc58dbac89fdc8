package names_test

import (
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"testing"

	"gossiprpc/internal/names"
	"gossiprpc/internal/names/namestest"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// inSearchDomain runs the test again in a process whose search domain is lab.test. It reports whether this is that
// process. Go reads the search list only from /etc/resolv.conf.
func inSearchDomain(t *testing.T) bool {
	const variable = "GOSSIP_TEST_SEARCH_DOMAIN"
	if os.Getenv(variable) != "" {
		return true
	}
	file := testfile.Temp(t, "resolv.conf", "nameserver 127.0.0.1\nsearch lab.test\n")
	unshare := []string{"--mount", "--map-root-user", "sh", "-ec", `mount --bind "$0" /etc/resolv.conf; "$@"`, file}
	needs.Program(t, "unshare", unshare...)
	cmd := exec.CommandContext(t.Context(), "unshare", append(unshare, os.Args[0], "-test.run=^"+t.Name()+"$")...)
	cmd.Env = append(os.Environ(), variable+"=on")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	return false
}

func TestAFailingSearchDomainIsNotAMissingHost(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	if !inSearchDomain(t) {
		return
	}
	dns, r := namestest.Install(), names.New(names.System, slog.New(slog.DiscardHandler))
	finds := func(when string, want netip.Addr) {
		t.Helper()
		if got, err := r.Find(t.Context(), "node1"); !slices.Equal(got, []netip.Addr{want}) {
			t.Errorf("%s: got %v, %v, want %v", when, got, err, want)
		}
	}
	dns.Set("node1.lab.test", one.String())
	finds("at first", one)
	dns.Fail("node1.lab.test")
	finds("while the search domain fails", one)
	dns.Set("node2", two.String())
	dns.Fail("node2.lab.test")
	if got, err := names.System(t.Context(), "node2"); !slices.Equal(got, []netip.Addr{two}) {
		t.Errorf("a host outside the failing domain: got %v, %v, want %v", got, err, two)
	}
	_, err := names.System(t.Context(), "node3")
	if missing, ok := errors.AsType[*net.DNSError](err); !ok || !missing.IsNotFound {
		t.Errorf("a host that does not exist: %v, want not found", err)
	}
}
