package scenario

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/scriptgen"
	"gossiprpc/internal/needs"
)

// standIn is a simulated backend with the name and the limits of another one.
type standIn struct {
	signalless
	name   string
	cannot []string
}

func (b *standIn) Name() string { return b.name }

func (b *standIn) Cannot() []string { return b.cannot }

// wantRefusal requires that the last line of a script is refused, and that no cluster starts.
func wantRefusal(t *testing.T, b *standIn, script string) {
	t.Helper()
	o := SeededOptions()
	o.Backend, o.Runs = b, t.TempDir()
	out, err := Run(t.Context(), o, "a.txt", []byte(strings.ReplaceAll(script, "; ", "\n")+"\n"))
	place := fmt.Sprintf("a.txt:%d: ", strings.Count(script, "; ")+1)
	if !errors.Is(err, ErrScript) || !strings.Contains(err.Error(), place) || b.started {
		t.Errorf("%s on %s: %v, %s %q, want a refusal at %s", script, b.name, err, out.Verdict, out.Reasons, place)
	}
}

func TestAWrongLastLineIsRefusedBeforeTheStart(t *testing.T) {
	wrong := []string{
		"sleep 10", "calm soon", "kill node99", "await dead node99", "await dead node1 within 10", "expect alive node1..node99",
		"loss 200%", "cut node1 node1", "await menu (", "await joined node1", "converge all 1s", "allow dead monitor",
		"faulty node0", "expect observers-wrong 5", "repeat 2 sleep 1", "cluster 4 rr", "! kill node1", "wait 10s",
		"partition node1; partition node2", "rollout node99", "rollout node1 every 5", "rollout every 5s", "grep x",
		"exec", "expect results many", "menu 1; await results; expect victims node99", "machines 2; kill machine 3",
	}
	for i := range needs.BySize(len(wrong), 500) {
		c, r := scriptgen.Cluster(i+i/len(wrong), 5), rand.New(rand.NewPCG(uint64(i), 9))
		last := wrong[i%len(wrong)]
		if strings.HasPrefix(last, "menu") {
			c = scriptgen.Cluster(0, 5)
		}
		wantRefusal(t, &standIn{name: "sim"}, joinLines([]string{c.Line(), "await settled"}, c.Episode(r), []string{last}))
	}
	for _, last := range slices.Concat(wrong, []string{"expect case 1"}) {
		wantRefusal(t, &standIn{name: "local"}, "cluster 5 brr+agree; await joined; "+last)
	}
}

func TestWhatABackendCannotDoIsRefusedBeforeTheStart(t *testing.T) {
	for _, c := range []struct{ backend, cannot, script string }{
		{"swarm", "add", "brr; add"},
		{"swarm", "rekey", "brr key=new; rekey"},
		{"swarm", harness.EndOfMonitor, "brr; kill node1,monitor"},
		{"swarm", harness.EndOfMonitor, "brr; restart monitor"},
		{"swarm", harness.EndOfMonitor, "brr; interrupt Monitor"},
		{"local", harness.LossOfOne, "swim; loss 10%; loss 10% from node1"},
		{"local", "", "brr tls=on; loss 100% from node1; loss 0; loss 10%"},
		{"local", "", "brr key=new; loss 10% to node1"},
	} {
		wantRefusal(t, &standIn{name: c.backend, cannot: []string{c.cannot}}, "cluster 4 "+c.script)
	}
}

// withUsersNodes is a backend on which each second node runs a program that the user wrote.
type withUsersNodes struct{ *standIn }

func (withUsersNodes) RunsUsersNode(number, _ int) bool { return number%2 == 0 }

func TestTheDepartureOfAUsersNodeIsRefusedBeforeTheStart(t *testing.T) {
	for line, refused := range map[string]bool{
		"leave node2": true, "rollout others": true, "repeat 2 leave node1..node2": true, "leave node1 node3": false,
	} {
		o := SeededOptions()
		o.Backend = withUsersNodes{&standIn{name: "local"}}
		_, err := Rehearse(t.Context(), o, "a.txt", []byte("cluster 4 brr+agree\nawait joined\n"+line+"\n"))
		if (err != nil) != refused || refused && !strings.Contains(err.Error(), "node2 runs your own program") {
			t.Errorf("%s: %v, want a refusal: %t", line, err, refused)
		}
	}
}
