package advise

import (
	"io"
	"regexp"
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
			c := &contest{requirements: q, screen: screen}
			usual, err := c.test(t.Context(), Candidate{catalog.DefaultParameters(spec), judges}, c.allowance(), never)
			if err != nil {
				t.Fatal(err)
			}
			q.Wishes = Wishes{min(usual.slowest(), time.Hour), max(1, usual.alarmRate()), usual.bytes}
			a, err := q.recommend(t.Context(), screen)
			if err != nil {
				t.Fatal(err)
			}
			if unmet := q.unmet(a.all[0]); len(unmet) > len(q.unmet(usual)) {
				t.Errorf("%s with a delay of %v: the best is %v, but %s", name, q.Delay, a.all[0].Candidate, unmet)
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

// TestTheAnswerBeginsWithDefaultsThatSuffice also checks the time for a hang, which follows the recommended Stall.
func TestTheAnswerBeginsWithDefaultsThatSuffice(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	t.Chdir(t.TempDir())
	_, stall := candidateNamed(t, "library").Timeouts()
	for flags, suffice := range map[string]bool{
		"--within=10s --pause=4s":                true,
		"--within=20s --bytes=250":               false,
		"--within=10s --pause=" + brief(2*stall): false,
	} {
		out := answer(t, "--nodes=5 --monitor=off --effort=0.1 "+flags)
		first, _, _ := strings.Cut(out, "Recommended: library")
		if strings.Contains(first, "The default settings of library meet your requirements") != suffice {
			t.Errorf("%s: want the defaults named first: %t\n%s", flags, suffice, out)
		}
		found := regexp.MustCompile(`(?s), stall (\S+)\n.*hung process +no limit +up to (\S+) s`).FindStringSubmatch(out)
		if found == nil {
			t.Fatalf("%s: no stall, or no time for a hang in\n%s", flags, out)
		}
		advised, err := time.ParseDuration(found[1])
		hang, errHang := time.ParseDuration(found[2] + "s")
		if err != nil || errHang != nil || hang < advised || hang > 2*advised {
			t.Errorf("%s: a hang takes %s s with a stall of %s", flags, found[2], found[1])
		}
	}
}
