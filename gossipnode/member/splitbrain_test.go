package member_test

import (
	"os"
	"strings"
	"testing"
	"time"
)

// TestExampleOfSplitBrain splits eight members, and restarts one on each side. Only a side of five may act.
func TestExampleOfSplitBrain(t *testing.T) {
	const replicas = 8
	for _, small := range []int{3, 4} {
		problems := inWorld(t, replicas, []int{0, 7}, near, func(w *world) {
			w.excuse(time.Hour, w.running()...) // equal halves declare each other failed
			var side []string
			for i := range small {
				side = append(side, numbered(i))
			}
			w.Cut(side...)
			pass(15 * fail)
			for _, i := range []int{1, 6} {
				w.crash(i)
				w.start(i)
				w.excuse(time.Hour, i)
			}
			pass(5 * fail)
			for i, s := range w.slots {
				if got, want := hasMajority(s.cluster, replicas), small == 3 && i >= small; got != want {
					w.errorf("%s may act: %v, want %v", numbered(i), got, want)
				}
			}
			for _, i := range []int{1, 6} { // the reason why the count must come from the configuration
				if c := w.slots[i].cluster; small == 4 && !hasMajority(c, len(c.Members())) {
					w.errorf("%s lists the other half: %v", numbered(i), c.Members())
				}
			}
		})
		for _, problem := range problems {
			t.Errorf("%d and %d members: %s", small, replicas-small, problem)
		}
	}
}

func TestPageShowsTheExampleOfSplitBrain(t *testing.T) {
	function := func(file string) string {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		_, rest, _ := strings.Cut(strings.ReplaceAll(string(text), "\r", ""), "func hasMajority(")
		body, _, _ := strings.Cut(rest, "\n}\n")
		return body
	}
	if page, tested := function("../../docs/LIBRARY.md"), function("example_test.go"); page == "" || page != tested {
		t.Errorf("the page has:\n%s\nwant:\n%s", page, tested)
	}
}
