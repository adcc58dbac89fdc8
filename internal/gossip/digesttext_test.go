package gossip_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/internal/gossip"
)

func parsed(text []byte) (gossip.Address, error) { return gossip.ParseAddress(string(text)) }

// TestBriefRoundTrip writes random digests and reads them back.
func TestBriefRoundTrip(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 7))
	number := func() int32 {
		if r.IntN(4) == 0 {
			return []int32{math.MinInt32, -1, 0, math.MaxInt32}[r.IntN(4)]
		}
		return 1000 + r.Int32N(5)
	}
	names := []string{
		"node%d", "n%d", "127.0.0.%d", "a-name-of-more-than-25-characters-%d", "%d",
		"[::%d]", "[%d::]", "[fd00::%d:5000]", "[2001:db8:1111:2222:3333:4444:5555:%d]",
	}
	for range 3000 {
		var entries []gossip.DigestEntry
		for range r.IntN(40) {
			a := fmt.Sprintf(names[r.IntN(len(names))]+":%d", 1+r.IntN(120), []int{5000, 5001, 500, 1 + r.IntN(65535)}[r.IntN(4)])
			entries = append(entries, gossip.DigestEntry{
				Address: gossip.Address(a), AppVersion: number(), Generation: number(), Heartbeat: number(),
			})
		}
		d := gossip.NewDigest(entries)
		text := d.AppendBrief(nil)
		got, err := gossip.ParseBrief(text, parsed)
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		if diff := cmp.Diff(append(gossip.Digest{}, d...), got); diff != "" {
			t.Fatalf("%s\n%s", diff, text)
		}
	}
}

func TestBriefGivesWhatDiffers(t *testing.T) {
	d := gossip.Digest{
		{Address: "node10:5000", AppVersion: 2, Generation: 1_700_000_000, Heartbeat: 40},
		{Address: "node11:5000", AppVersion: 2, Generation: 1_700_000_000, Heartbeat: 40},
		{Address: "node1:5000", AppVersion: 2, Generation: 1_700_000_003, Heartbeat: 38},
		{Address: "node1:5001", AppVersion: 1, Generation: 1_700_000_003, Heartbeat: 38},
	}
	want := "anode10:5000 40 1700000000 2\nf1\nf -2 3\nj1 0 0 -1\n"
	if got := string(d.AppendBrief(nil)); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestBriefOmitsThePortAfterIPv6(t *testing.T) {
	d := gossip.Digest{{Address: "[fd00::1]:5000"}, {Address: "[fd00::2:1]:5000"}, {Address: "a:5000"}}
	if got, want := string(d.AppendBrief(nil)), "a[fd00::1]:5000\nh2:1]\naa\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestBadBrief(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"aa:1 1 1 1", `line 1, "aa:1 1 1 1": want a newline`},
		{"\n", "line 1, \"\": want a letter"},
		{"ba:1\n", "want a letter"},
		{"aa:1\nz\n", "line 2, \"z\": want a letter"},
		{"Aa:1\n", "want a letter"},
		{"aa\n", "bad address"},
		{"aa:1\na:1\n", "bad address"},
		{"ab:1\naa:1\n", "line 2, a:1: want each node once, sorted"},
		{"ab:1\nd\n", "want each node once, sorted"},
		{"aa:1 1 1 1 1\n", "want NAME [HEARTBEAT"},
		{"aa:1 x\n", "want NAME [HEARTBEAT"},
		{"aa:1 1 \n", "want NAME [HEARTBEAT"},
		{"aa:1 2147483648\n", "want NAME [HEARTBEAT"},
		{"aa:1 2147483647\nab 1\n", "line 2"},
		{"aa:1 99999999999999999999\n", "want NAME [HEARTBEAT"},
	} {
		if _, err := gossip.ParseBrief([]byte(c.text), parsed); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v, want %q", c.text, err, c.want)
		}
	}
}
