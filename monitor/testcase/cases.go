package testcase

import (
	"maps"
	"slices"
	"strconv"
)

// Case is a test case by its number in the menu.
type Case int

const (
	Single       Case = 1 // at least one victim
	Simultaneous Case = 2 // at least two victims
	Revival      Case = 3 // at least one failed node is alive again in a new incarnation, and the nodes know it
)

// cases is the table of test cases. The menu, the dashboard, the metrics and the replay all read it.
// Typing 4 stops the monitor, as in the original, so a further case takes number 5.
var cases = map[Case]struct {
	title   string // in the menu and in results.txt
	summary string // in the menu's help
	victims int    // how many nodes must be declared failed or, in [Revival], come back
}{
	Single:       {"Test Case for Single Node failure", "one node dies", 1},
	Simultaneous: {"Test Case for Simultaneous Failure", "two nodes die at once", 2},
	Revival:      {"Test Case for Dead Node becomes Alive", "a dead node comes back", 1},
}

// All returns the test cases in the order of the menu.
func All() []Case { return slices.Sorted(maps.Keys(cases)) }

// Lookup returns the test case with the given number, such as "2", or the given title.
// It returns 0 and false if there is none.
func Lookup(text string) (Case, bool) {
	for _, c := range All() {
		if text == strconv.Itoa(int(c)) || text == c.Title() {
			return c, true
		}
	}
	return 0, false
}

// Title returns the name of the case in the menu and in results.txt.
func (c Case) Title() string {
	if row, ok := cases[c]; ok {
		return row.title
	}
	return "unknown test case"
}

// Summary says in a few words what happens in the case, such as "one node dies".
func (c Case) Summary() string { return cases[c].summary }

func (c Case) needs() int { return max(1, cases[c].victims) }
