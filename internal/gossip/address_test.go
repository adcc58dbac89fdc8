package gossip_test

import (
	"net"
	"net/netip"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gossiprpc/internal/gossip"
)

func TestAddressesAsPeopleWriteThem(t *testing.T) {
	if a, err := gossip.NewAddress("LocalHost.", 5001); a != "localhost:5001" || err != nil {
		t.Errorf("with a dot at the end: %q, %v", a, err)
	}
	if a, err := gossip.NewAddress(".", 5001); err == nil {
		t.Errorf("a dot alone is %q", a)
	}
	_, asName := gossip.NewAddress("http://10.0.0.1", 8000)
	_, asAddress := gossip.ParseAddress("http://10.0.0.1:8000")
	for _, err := range []error{asName, asAddress} {
		if err == nil || !strings.Contains(err.Error(), "a URL") {
			t.Errorf("a URL: %v", err)
		}
	}
}

func TestAllSpellingsAreOneAddress(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		bytes := rapid.SliceOfN(rapid.SampledFrom([]byte{0, 0, 0, 1, 0xab}), 16, 16).Draw(r, "bytes")
		ip, _ := netip.AddrFromSlice(bytes[:rapid.SampledFrom([]int{16, 4}).Draw(r, "length")])
		want := gossip.Address(netip.AddrPortFrom(ip, 80).String())
		if want.Name() != ip.String() || want.Port() != 80 {
			r.Errorf("%s has the name %q and the port %d", want, want.Name(), want.Port())
		}
		long := netip.AddrFrom16(ip.As16())
		for _, host := range []string{long.String(), long.StringExpanded(), strings.ToUpper(long.String())} {
			check := func(got gossip.Address, err error) {
				r.Helper()
				if got != want || err != nil {
					r.Errorf("%s: %q, %v, want %s", host, got, err, want)
				}
			}
			check(gossip.NewAddress(host, 80))
			check(gossip.NewAddress("["+host+"]", 80))
			check(gossip.ParseAddress("[" + host + "]:80"))
			check(gossip.Address("["+host+"]:80").Canonical(), nil)
		}
	})
}

// TestAddressesSplitAsInPackageNet tries all texts of up to seven characters from a small alphabet.
func TestAddressesSplitAsInPackageNet(t *testing.T) {
	var try func(text string)
	try = func(text string) {
		host, port, errNet := net.SplitHostPort(text)
		a, err := gossip.ParseAddress(text)
		if errNet == nil && gossip.Address(text).Name() != host || err == nil && strconv.Itoa(a.Port()) != port {
			t.Fatalf("%q: %q, %v; package net has %q, %q, %v", text, a, err, host, port, errNet)
		}
		if len(text) < 7 {
			for _, c := range "[]:1" {
				try(text + string(c))
			}
		}
	}
	try("")
}

func TestBadHosts(t *testing.T) {
	for host, want := range map[string]string{
		"fe80::1%eth0": "without a zone", "[fe80::1%eth0]": "without a zone",
		"[::1]:80": "holds a port", "a:80": "holds a port",
		"fd00::1:50000": "such as fd00::1", "[::1": "such as fd00::1", "[a]": "such as fd00::1",
	} {
		if a, err := gossip.NewAddress(host, 80); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %q, %v, want %q", host, a, err, want)
		}
	}
}

func TestParseAddressDoesNotAllocate(t *testing.T) {
	for _, text := range []string{"node1:5000", "10.0.0.1:5000", "[fd00::1]:5000"} {
		n := testing.AllocsPerRun(10, func() {
			if a, err := gossip.ParseAddress(text); err != nil || a.Name() == "" {
				t.Fatal(a, err)
			}
		})
		if n != 0 {
			t.Errorf("%s: %v allocations", text, n)
		}
	}
}
