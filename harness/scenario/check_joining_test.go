package scenario

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
)

const rest = "cluster 8 rr\nawait settled\n"

// justAfter reports whether a run of 8 nodes of rr has taken least, its phase, and at most two polls (2 s).
func justAfter(out Outcome, least time.Duration) bool {
	rr := catalog.DefaultParameters(protocol.All()[1])
	least += randomPhase(out.Seed, rr.Cycle(8))
	return out.Took >= least && out.Took <= least+2*time.Second
}

// heard is a Progress that keeps all messages.
type heard struct{ text strings.Builder }

func (h *heard) Event(_ time.Duration, text string) { h.text.WriteString(text + "\n") }
func (h *heard) Waiting(_ time.Duration, what, detail string) {
	h.text.WriteString(what + ": " + detail + "\n")
}

func runSettled(t *testing.T, b *fakeBackend, script string, change func(*Options)) (Outcome, string) {
	t.Helper()
	o, h := SeededOptions(), &heard{}
	o.Backend, o.Runs, o.Progress = b, t.TempDir(), h
	if change != nil {
		change(&o)
	}
	out, err := RunOrRefuse(t.Context(), o, "mine.txt", []byte(script))
	if err != nil {
		t.Fatal(err)
	}
	return out, h.text.String()
}

func TestAwaitSettledWaitsForAPeriodOfTheRing(t *testing.T) {
	b := goodBackend()
	b.settlesAt = 40 * time.Second
	out, said := runSettled(t, b, rest+"expect alive others\n", nil)
	// The nodes are asked once a second. With 8 nodes, rr's ring has 7 rounds of 3 s.
	if least := 61 * time.Second; out.Verdict != harness.Pass || !justAfter(out, least) {
		t.Errorf("%s after %v, want pass just after %v: %v", out.Verdict, out.Took, least, out.Reasons)
	}
	for _, want := range []string{
		"all 8 nodes have heard of each other", "the cluster to settle: node3: a handshake with node7 is due",
		"no extra messages of joining for 3.0 s of 21.0 s", "no extra messages of joining for 21.0 s",
	} {
		if !strings.Contains(said, want) {
			t.Errorf("progress lacks %q:\n%s", want, said)
		}
	}
	events, err := os.ReadFile(filepath.Join(out.Folder, "events.jsonl"))
	if err != nil || !strings.Contains(string(events), `"event":"settled"`) {
		t.Errorf("%v: no event says that it has settled: %s", err, events)
	}
}

func TestRestEndsAtAnyMomentOfACycle(t *testing.T) {
	early, late := false, false
	for seed := uint64(1); seed <= 20; seed++ {
		const cycle = 21 * time.Second
		phase, again := randomPhase(seed, cycle), randomPhase(seed, cycle)
		if phase < 0 || phase >= cycle || phase != again {
			t.Fatalf("seed %d: phase %v, then %v, want the same twice, below %v", seed, phase, again, cycle)
		}
		early, late = early || phase < cycle/3, late || phase > 2*cycle/3
	}
	if !early || !late {
		t.Errorf("of 20 seeds some early in a cycle: %v, some late: %v, want both", early, late)
	}
}

func TestAwaitSettledSaysWhyNot(t *testing.T) {
	b := goodBackend()
	b.settlesAt = time.Hour
	for script, limit := range map[string]string{
		"cluster 8 rr\nawait settled within 90s\nexpect alive others\n": "timed out after 90.0 s",
		rest + "expect alive others\n":                                  "timed out after 25",
	} {
		out, _ := runSettled(t, b, script, nil)
		reasons := strings.Join(out.Reasons, "\n")
		if out.Verdict != harness.Fail || !strings.Contains(reasons, limit) ||
			!strings.Contains(reasons, "for the cluster to settle: node3: a handshake with node7 is due") {
			t.Errorf("%q: %s: %s", script, out.Verdict, reasons)
		}
	}
}

// Originals do not say whether they have settled. They are given the time that a
// cluster usually takes.
func TestAwaitSettledAmongOriginals(t *testing.T) {
	b := goodBackend()
	b.originals = []string{"node2", "node4"}
	out, said := runSettled(t, b, rest+"expect alive others\n", nil)
	// The cluster has joined after 5 s. The originals are given 27 s, and 21 s of rest follow.
	if least := 53 * time.Second; out.Verdict != harness.Pass || !justAfter(out, least) {
		t.Errorf("%s after %v, want pass just after %v: %v", out.Verdict, out.Took, least, out.Reasons)
	}
	if want := "node2 node4 cannot tell whether they have settled; allowing them 27.0 s"; !strings.Contains(said, want) {
		t.Errorf("progress lacks %q:\n%s", want, said)
	}
}

const oneDies = "kill $LAST\nmenu 1\nawait results\nexpect case 1\n"

func TestResultsSayWhetherTheClusterWasAtRest(t *testing.T) {
	for _, c := range []struct {
		name, script string
		atRest       bool
	}{
		{"joined", "cluster $NODES rr\nawait joined\n" + oneDies, false},
		{"settled", "cluster $NODES rr\nawait settled\n" + oneDies, true},
		{"one came back", "cluster $NODES rr\nawait settled\nkill node2\nawait dead node2\nrestart node2\n" +
			"await alive node2\n" + oneDies, false},
		{"and settled", "cluster $NODES rr\nawait joined\nkill node2\nawait dead node2\nrestart node2\n" +
			"await settled\n" + oneDies, true},
	} {
		out, _ := runSettled(t, goodBackend(), c.script, nil)
		if len(out.Cases) != 1 || out.Cases[0].AtRest != c.atRest {
			t.Errorf("%s: %s, cases %+v, want at rest: %v; %v", c.name, out.Verdict, out.Cases, c.atRest, out.Reasons)
		}
	}
}

func TestBeginVariable(t *testing.T) {
	for _, c := range []struct {
		nodes  int
		begin  Begin
		atRest bool
	}{{8, "", true}, {32, "", true}, {33, "", false}, {33, AtRest, true}, {8, JustJoined, false}} {
		out, _ := runSettled(t, goodBackend(), "cluster $NODES brr\nawait $BEGIN\n"+oneDies, func(o *Options) {
			o.Nodes, o.Begin = c.nodes, c.begin
		})
		if out.Verdict != harness.Pass || out.Cases[0].AtRest != c.atRest {
			t.Errorf("%d nodes, BEGIN=%s: %s, %+v, want at rest: %v", c.nodes, c.begin, out.Verdict, out.Cases, c.atRest)
		}
	}
	o := SeededOptions()
	o.Backend, o.Begin = goodBackend(), "soon"
	if err := o.Validate(); err == nil || !strings.Contains(err.Error(), "BEGIN soon: want joined or settled") {
		t.Errorf("BEGIN=soon: %v", err)
	}
}

func TestFolderIsNamedByWhatTheScriptAsksFor(t *testing.T) {
	for script, want := range map[string]string{
		"cluster 5 rr\nexpect alive others\n":                       "-mine-rr-5",
		"# cluster 3 rr\ncluster $NODES BRR\nexpect alive others\n": "-mine-brr-8",
		"cluster ${NODES} $PROTOCOL\nexpect alive others\n":         "-mine-scrr-8",
	} {
		out, _ := runSettled(t, goodBackend(), script, nil)
		if name := filepath.Base(out.Folder); !strings.HasSuffix(name, want) {
			t.Errorf("%q: folder %s, want one that ends in %s", script, name, want)
		}
	}
}

func TestARealClusterDoesNotWaitForPhi(t *testing.T) {
	out, said := runSettled(t, goodBackend(), "cluster 8 rr detector=phi\nawait settled\n", nil)
	if !strings.Contains(out.Caveat, "another 576") || !strings.Contains(said, out.Caveat) || out.Took > time.Minute {
		t.Errorf("took %v with the caveat %q, want a short run that names the time to learn", out.Took, out.Caveat)
	}
}
