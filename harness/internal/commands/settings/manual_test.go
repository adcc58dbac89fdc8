package settings

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness/internal/support/targets"
)

// tableRow matches a variable, an example, the commands that ignore it, and those that refuse it.
var tableRow = regexp.MustCompile("(?m)^\\| `([A-Z_]+)` \\|.* as in `(.*)` \\|(.*)\\|(.*)\\|$")

// The manual has a table of the invalid values that some commands ignore. Each of its cells must be true.
func TestManualNamesTheIgnoredValues(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/CONFIGURATION.md")
	if err != nil {
		t.Fatal(err)
	}
	var listed []string
	for _, row := range tableRow.FindAllStringSubmatch(string(page), -1) {
		listed = append(listed, row[1])
		for i, cell := range row[3:] {
			for _, name := range targetsIn(cell) {
				if _, err := From([]string{row[2]}).Plan(name); (err != nil) != (i == 1) {
					t.Errorf("%s in %s: %v, want a refusal: %t", row[2], name, err, i == 1)
				}
			}
		}
	}
	for _, s := range allSettings() {
		v, _ := From([]string{s.variable() + "=no-1"}).Plan("scenario:single") // most settings refuse it
		ignored := strings.Contains(strings.Join(v.warnings, "\n"), "is ignored")
		if ignored != slices.Contains(listed, s.variable()) {
			t.Errorf("scenario ignores an invalid %s: %t, but the manual lists %q", s.variable(), ignored, listed)
		}
	}
}

// targetsIn returns the targets that a cell of the table names.
func targetsIn(cell string) (names []string) {
	if strings.Contains(cell, "all commands") {
		return targets.Names()
	}
	cell = strings.NewReplacer("`scenario`", "`scenario:single`", "`advise` without", "`gossiprpc advise`").Replace(cell)
	for _, quoted := range regexp.MustCompile("`(.*?)`").FindAllStringSubmatch(cell, -1) {
		names = append(names, quoted[1])
	}
	return names
}
