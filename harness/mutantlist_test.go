package harness_test

import (
	"os"
	"testing"

	"gossiprpc/harness/internal/dev/mutants"
)

// TestTheListOfMutantsFits checks that all listed mutants apply to the current source code. If a
// change to the code breaks an entry, this quick test reports it at once.
func TestTheListOfMutantsFits(t *testing.T) {
	const root = ".."
	all, err := mutants.Read(mutants.List, "list")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range all {
		if _, err := m.Mutate(root); err != nil {
			t.Error(err)
		}
		for _, pkg := range m.Rooms() {
			if info, err := os.Stat(root + "/" + pkg); err != nil || !info.IsDir() {
				t.Errorf("mutant %q: no room %s", m.Name, pkg)
			}
		}
	}
	if len(all) < 38 {
		t.Errorf("%d mutants, want the eight that survived once and thirty more", len(all))
	}
}
