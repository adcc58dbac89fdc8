package advise

import (
	"io"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/internal/needs"
)

// TestSomethingFitsIfDefaultsDo asks for just what each detector achieves with its defaults.
func TestSomethingFitsIfDefaultsDo(t *testing.T) {
	needs.Seconds(t)
	screen := terminal.On(io.Discard)
	for _, delay := range needs.BySize([]int{300}, []int{1, 80, 300}) {
		for _, name := range needs.BySize([]string{"random", "swim"}, append(catalog.Choices(), "library")) {
			spec, _ := catalog.ByName(name)
			q := requirements{
				Nodes: 4, Delay: time.Duration(delay) * time.Millisecond,
				alone: []bool{spec.Decides()}, seed: 1,
			}
			judges := harness.JudgesOf(false, q.alone[0])
			usual, err := q.test(t.Context(), screen, Candidate{catalog.DefaultParameters(spec), judges}, never)
			if err != nil {
				t.Fatal(err)
			}
			q.Wishes = Wishes{min(usual.slowest(), time.Hour), max(1, usual.alarmRate()), usual.bytes}
			all, err := q.recommend(t.Context(), screen)
			if err != nil {
				t.Fatal(err)
			}
			if unmet := q.unmet(all[0]); len(unmet) > len(q.unmet(usual)) {
				t.Errorf("%s with a delay of %v: the best is %v, but %s", name, q.Delay, all[0].Candidate, unmet)
			}
		}
	}
}

func TestLibraryOnASlowNetwork(t *testing.T) {
	needs.Seconds(t)
	t.Chdir(t.TempDir())
	out := answer(t, "--nodes=5 --monitor=off --delay=80ms --within=5s --effort=0.1")
	if !strings.Contains(out, "Recommended: library") || !strings.Contains(out, "advice.txt --delay 80ms") {
		t.Error(out)
	}
}
