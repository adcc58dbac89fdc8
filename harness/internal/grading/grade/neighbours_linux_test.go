package grade

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// meetingPlace returns a folder that all submissions can write to, because isolation does not cover it.
func meetingPlace(t *testing.T) string {
	t.Helper()
	folder, err := os.MkdirTemp("/var", "gossiprpc-test-")
	if err != nil {
		t.Skipf("needs a folder in /var: %v", err)
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(folder); err != nil {
			t.Error(err)
		}
	})
	if err := os.Chmod(folder, 0o777); err != nil {
		t.Fatal(err)
	}
	return folder
}

// TestNeighboursShareNothing runs two submissions that wait for each other. Together they have more processes than
// each may have. Their copies are in a folder that both can see.
func TestNeighboursShareNothing(t *testing.T) {
	needFolders(t)
	class, place := t.TempDir(), meetingPlace(t)
	command := func(own, other string) string {
		return strings.NewReplacer("OWN", filepath.Join(place, own), "OTHER", filepath.Join(place, other)).Replace(
			`[ -e OWN.saw ] && exit; for i in $(seq 60); do sleep 1000 & done
			echo $HOME >OWN.new; mv OWN.new OWN; until [ -e OTHER ]; do sleep 0.05; done
			ls "$(cat OTHER)" >OWN.saw 2>&1; touch OWN.done; until [ -e OTHER.done ]; do sleep 0.05; done`)
	}
	o := options(t, usualLimits, submit(t, class, "a", command("a", "b")), submit(t, class, "b", command("b", "a")))
	o.Together = 2
	t.Setenv("TMPDIR", place)
	new(testPool).grade(t, o)
	for _, name := range []string{"a", "b"} {
		if saw, err := os.ReadFile(filepath.Join(place, name+".saw")); !strings.Contains(string(saw), "denied") {
			t.Errorf("%s saw %q of its neighbour, %v", name, saw, err)
		}
	}
}

// TestAHeavyFailureIsRepeated runs a program that fails after it has burnt a core. Its demand grows with the time
// that it takes, so that it counts as heavy on a busy machine too.
func TestAHeavyFailureIsRepeated(t *testing.T) {
	needs.Seconds(t)
	needFolders(t)
	class := t.TempDir()
	o := options(t, usualLimits, submit(t, class, "light", "true"),
		submit(t, class, "heavy", `perl -e 'do { @t = times } until $t[0] + $t[1] > 2 + (time - $^T) / 4'`))
	o.Together = 2
	var p testPool
	p.grade(t, o)
	if got := p.shared["heavy"]; !strings.Contains(got, "in step 1") || !slices.Contains(p.alone, "heavy") {
		t.Errorf("%q, then alone %q, want a doubt about step 1", got, p.alone)
	}
}
