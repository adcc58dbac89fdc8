//go:build linux

package scale

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/internal/needs"
)

// TestPrograms has both programs find a death among four members.
func TestPrograms(t *testing.T) {
	needs.Minutes(t)
	needs.Processes(t)
	t.Chdir("../../../..")
	for _, name := range []string{"memberlist", "ourmembers"} {
		programs := t.TempDir()
		if err := build(t.Context(), programs, name); err != nil {
			t.Fatal(err)
		}
		p, err := runPeer(t.Context(), programs, name, 4, 3*time.Second) // a quiet member sends every 1.5 s
		if err != nil {
			t.Fatal(err)
		}
		// Both suspect a member for some time before they declare it failed.
		if !(p.Found >= 1 && p.Joined > 0 && p.Cores > 0 && p.Bytes > 0) || p.Wrong > 0 {
			t.Errorf("%s: %+v", name, p)
		}
		if _, err := runPeer(t.Context(), programs, name, 2, time.Second); err == nil ||
			!strings.Contains(err.Error(), `"2": want a number of nodes, 3 or more`) {
			t.Errorf("%s with 2 members: %v", name, err)
		}
	}
}

// TestCompare checks that both results are printed, and that the comparison fails unless ours is
// faster.
func TestCompare(t *testing.T) {
	brr, _ := catalog.ByName("brr")
	o := Options{Parameters: catalog.DefaultParameters(brr), Nodes: 32}
	ours := Report{
		Steps: []Step{{Name: "joined", Took: time.Hour}, {Name: oneKilled, Took: 3 * time.Second}, {Name: "three", Took: time.Hour}},
		Costs: []Cost{{Cores: 0.25}, {Cores: 0.5}}, Sent: 3000,
	}
	for found, slow := range map[float64]bool{3.5: false, 3: true, 2.5: true} {
		var out bytes.Buffer
		err := compare(terminal.On(&out), o, ours, libraryResults{Found: found, Cores: 0.125, Bytes: 100})
		if slow != errors.Is(err, ErrFailed) {
			t.Errorf("3 s against %v: %v", found, err)
		}
		for _, want := range []string{"32 nodes", "3s", "0.75", "3000", "0.12", "100"} {
			if !strings.Contains(out.String(), want) {
				t.Errorf("no %s in\n%s", want, &out)
			}
		}
	}
}

func TestAgainstTooFew(t *testing.T) {
	err := Race(t.Context(), &bytes.Buffer{}, settings.From(nil), "7")
	if wrong := new(settings.WrongUse); !errors.As(err, wrong) || !strings.Contains(err.Error(), "NODES=7: want 8 to") {
		t.Errorf("%v", err)
	}
}
