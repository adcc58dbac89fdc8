package cases_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/internal/needs"
)

// TestMenuForgives types early, late and wrong entries. Each case must be about the node that was just ended or
// started, and the menu must explain a case whose event was over.
func TestMenuForgives(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](24, 400) {
		script := clumsy(rand.New(rand.NewPCG(seed, 0)))
		o := options(t, protocol.Names()[seed%4], 10, seed+1)
		if out := runText(t, o, "clumsy", script); out.Verdict != harness.Pass {
			t.Errorf("seed %d: %s %q\n%s", seed, out.Verdict, out.Reasons, script)
		}
	}
}

// clumsy returns the script of a person who ends four nodes, and starts two of them again.
func clumsy(r *rand.Rand) string {
	const (
		early  = "menu CASE; sleep MOMENT; ACT NODE; await results; expect victims NODE"
		timely = "ACT NODE; sleep MOMENT; menu CASE; await results; expect victims NODE"
		late   = "ACT NODE; await STATE NODE; sleep 12s; menu CASE; await results; expect victims NODE; " +
			`await menu 'NODE:5000 was declared (failed|alive) 1[23]\.\d s before the entry'`
		wrong   = "ACT NODE; menu 2; await STATE NODE; sleep MOMENT; menu cancel"
		omitted = "ACT NODE; await STATE NODE"
	)
	script, last := "cluster $NODES $PROTOCOL\nawait joined\n", ""
	add := func(ways []string, words ...string) {
		last = ways[r.IntN(len(ways))]
		words = append(words, "MOMENT", fmt.Sprintf("%dms", 100+r.IntN(4000)), "; ", "\n")
		script += strings.NewReplacer(words...).Replace(last) + "\n"
	}
	for _, node := range []string{"node3", "node5", "node7", "node9"} {
		ways := []string{early, wrong, timely, late, omitted}
		if last == wrong || last == omitted {
			ways = ways[2:] // the first two would rightly end on the death that no case has counted
		}
		add(ways, "CASE", "1", "ACT", "kill", "STATE", "dead", "NODE", node)
	}
	for _, node := range []string{"node3", "node9"} {
		add([]string{early, timely, late}, "CASE", "3", "ACT", "restart", "STATE", "alive", "NODE", node)
	}
	return script
}
