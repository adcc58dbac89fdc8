package hunt

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/internal/needs"
)

// TestOperation checks that plans of the library have long links and leaves, and that both take effect.
func TestOperation(t *testing.T) {
	lines := DrawFor(15, chaos.Detector{Protocol: "library"}).Plan().Lines
	for _, word := range []string{"distance ", "leave "} {
		if !slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, word) }) {
			t.Errorf("no line begins with %q: %q", word, lines)
		}
	}

	setup := chaos.Setup{Protocol: "library", Nodes: 3, Aligned: true, Timing: protocol.LANTiming()}
	p, err := chaos.Start(setup, chaos.Patience{Verdicts: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	knows := func() bool {
		v, _ := p.World().Node("node1").Verdicts()
		return slices.ContainsFunc(v.Members, func(m agreement.Member) bool {
			return m.Node.Name() == "node3" && m.Status != agreement.Gone
		})
	}
	p.Do("distance node3 node1,node2 300ms", "await joined within 90s", "sleep 10s", "leave node3", "sleep 100ms")
	early := knows()
	p.Do("sleep 1s")
	if o, err := p.Outcome(); err != nil || o.Failure != nil || !early || knows() || p.World().Running("node3") {
		t.Errorf("%v, %v; node3 is known after 0.1 s: %v, after 1.1 s: %v", err, o.Failure, early, knows())
	}
}

// TestLibraryAgain runs seeds that once failed. In the first, members die while others are held. In the second, a
// member's last answers were late, and all its peers leave and return. In the third, a call to a far member that
// was declared failed is always under way. In the fourth, a held member joins the small side of a second partition.
// In the fifth, a held member makes its side one half. In the sixth, a last survivor must find a node among many failed
// ones. In the seventh, the last process of a small side that has heard from the large one restarts.
func TestLibraryAgain(t *testing.T) {
	needs.Seconds(t)
	for _, seed := range []uint64{5000569, 8000531, 8010843, 9119912, 8110082, 9102566, 9100035} {
		d := DrawFor(seed, chaos.Detector{Protocol: "library"})
		d.Quorum = 0
		if o := runDraft(t, d); o.Failure != nil {
			t.Errorf("seed %d: %v", seed, o.Failure)
		}
	}
}

// Searches have saved these plans. In the first, a node returns after most others have died, and must not keep
// their names alive. In the second, a verdict is about the earlier process of a node that has restarted and cannot
// call. In the third, a dead node restarts on the small side of a partition, and gives it half of the votes. In the fourth,
// all survivors restart before their verdicts, and wait for the dead. In the fifth, all who have verdicts leave.
// In the sixth, restarted nodes cannot find the survivors, which so lack a majority although half of the nodes run.
// In the seventh, the lives of a crash loop are so short that a node gets only their answers. In the eighth, the
// first signs of each short life seem to continue those of the last. In the ninth, survivors tell restarted nodes of a dead
// process whose clock was ahead. In the tenth, a lone node says that it is cut off just after the dead have restarted.
func TestPlansThatHaveFailed(t *testing.T) {
	needs.Seconds(t)
	for _, seed := range []string{
		"8400867", "8408015", "8404414", "12102481", "12103850", "8741901", "22000120", "32005792", "32007315", "38004760",
	} {
		if f, err := Replay(io.Discard, "testdata/chaos-"+seed+".json"); f != nil || err != nil {
			t.Errorf("seed %s: %v, %v", seed, f, err)
		}
	}
}
