package syntax

import (
	"regexp"
	"slices"
	"testing"
)

func TestTable(t *testing.T) {
	var names, groups []string
	for _, c := range table {
		if slices.Contains(names, c.Name) || slices.Contains(EngineCommands, c.Name) {
			t.Errorf("the name %s is taken", c.Name)
		}
		names, groups = append(names, c.Name), append(groups, c.Group)
		if c.IsAction() && c.most != 0 && c.read == nil {
			t.Errorf("nothing reads the arguments of %s", c.Name)
		}
		for _, subject := range c.Subjects() {
			if len(c.subjects) > 1 && !regexp.MustCompile(`(?m)^  (\w+, )?`+subject+`[, ]`).MatchString(c.Help) {
				t.Errorf("no line explains %s in:\n%s", subject, c.Help)
			}
		}
	}
	headings := slices.Compact(groups)
	if len(slices.Compact(slices.Sorted(slices.Values(headings)))) != len(headings) {
		t.Errorf("the help has a heading twice: %q", headings)
	}
}
