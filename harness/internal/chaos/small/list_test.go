package small

import (
	"slices"
	"testing"
)

// TestPlansAreListedOnce checks that plans are listed once if they differ only in the
// names of nodes or in the order of simultaneous steps.
func TestPlansAreListedOnce(t *testing.T) {
	listed := map[string]int{}
	for _, p := range Outlines(3, 2) {
		listed[p.steps()]++
	}
	for steps, want := range map[string]int{
		"at once crash A":                       1,
		"at once crash B":                       0, // A by another name
		"at once crash all":                     1,
		"at once heal":                          0, // no link is cut
		"soon crash A, late crash B":            1,
		"soon crash A, late crash C":            0, // B by another name
		"soon crash A, late restart A":          1,
		"soon crash A, late restart B":          1,
		"soon crash A, at once restart monitor": 1,
		"soon restart monitor, at once crash A": 0, // the same instant
		"soon restart A":                        1,
		"soon crash A, at once restart A":       0, // the same as a restart
		"late cut off A, soon heal":             1,
		"late join, soon crash D":               1,
		"late join, soon crash A":               1,
	} {
		if listed[steps] != want {
			t.Errorf("%s: listed %d times, want %d", steps, listed[steps], want)
		}
	}
}

// TestShortestFirst checks that no plan comes after a longer one, whatever the
// size of their clusters.
func TestShortestFirst(t *testing.T) {
	plans := Scope{Nodes: []int{1, 2}, Steps: 2}.outlines()
	if !slices.IsSortedFunc(plans, func(a, b Outline) int { return len(a.Steps) - len(b.Steps) }) {
		t.Error("a longer plan comes first")
	}
}
