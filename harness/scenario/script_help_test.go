package scenario

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestHelpHasEachCommandOnce(t *testing.T) {
	var grouped []string
	for _, group := range wordGroups {
		grouped = append(grouped, strings.Fields(group.names)...)
	}
	slices.Sort(grouped)
	if want := slices.Sorted(maps.Keys(commandTable())); !slices.Equal(grouped, want) {
		t.Errorf("the groups have %q, want %q", grouped, want)
	}
}

func TestHelpExplainsEachCondition(t *testing.T) {
	for help, conditions := range map[string][]string{awaitHelp: awaitWords, expectHelp: expectWords} {
		for _, c := range conditions {
			if !regexp.MustCompile(`(?m)^  (\w+, )?` + c + `[, ]`).MatchString(help) {
				t.Errorf("no line explains %s in:\n%s", c, help)
			}
		}
	}
}
