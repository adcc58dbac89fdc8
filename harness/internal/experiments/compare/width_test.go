package compare

import (
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands/settings"
)

func TestTablesFitALog(t *testing.T) {
	t.Setenv("COLUMNS", "")
	var out strings.Builder
	flags := strings.Fields("--nodes=4 --repeat=2 --calm=20s --conditions=crash,pause --details=on")
	flags = append(flags, "--figures="+t.TempDir())
	if err := Run(t.Context(), &out, settings.From(flags), []string{"brr", "swim"}); err != nil {
		t.Fatal(err)
	}
	rules := regexp.MustCompile(`(?m)^-+(  -+)+$`).FindAllString(out.String(), -1)
	if len(rules) != 5 {
		t.Errorf("%d tables, want the overview and two for each condition:\n%s", len(rules), &out)
	}
	for i, rule := range rules {
		if len(rule) > 120 {
			t.Errorf("table %d has %d columns, want at most 120", i+1, len(rule))
		}
	}
}
