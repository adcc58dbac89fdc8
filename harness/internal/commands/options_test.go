package commands

import (
	"regexp"
	"strings"
	"testing"
)

// Mage knows these targets only as tools of dev.
func TestSettingsNamesToolsAsTheyAreTyped(t *testing.T) {
	var out strings.Builder
	if err := Settings(&out); err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile(`(for|,)\s+(dev\s+)?(soak|mutants)\b`).FindAllStringSubmatch(out.String(), -1)
	if len(found) == 0 {
		t.Fatalf("no default of soak or mutants is named:\n%s", &out)
	}
	for _, words := range found {
		if words[2] == "" {
			t.Errorf("%q, want dev %s", words[0], words[3])
		}
	}
}
