package settings

import (
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/testfile"
)

// TestWhoIgnoresAnInvalidValue checks values that other software may have put into the environment.
func TestWhoIgnoresAnInvalidValue(t *testing.T) {
	const (
		scenario    = "scenario:single"
		adviseOnOne = "advise"
		adviseOnAll = "gossiprpc advise"
	)
	for _, c := range []struct {
		value          string
		ignore, refuse []string
	}{
		{"PROFILE=dev", targets.Names(), nil},
		{"DELAY=50", []string{scenario, "demo", "lab", adviseOnOne}, []string{"measure", "compare", adviseOnAll}},
		{"MONITOR=HDMI-1", []string{scenario, "lab", "compare", adviseOnOne}, []string{"demo", "measure", adviseOnAll}},
		{"TOGETHER=yes", []string{scenario, "demo", "measure", "interop:mixed"}, []string{"compare"}},
		{"KEEP_CLUSTER=later", targets.Names(), nil},
	} {
		for refused, names := range map[bool][]string{false: c.ignore, true: c.refuse} {
			for _, name := range names {
				if _, err := From([]string{c.value}).Plan(name); (err != nil) != refused {
					t.Errorf("%s in %s: %v, want a refusal: %t", c.value, name, err, refused)
				}
			}
		}
	}
}

// TestManualNamesTheIgnoredValues checks that the manual lists exactly the variables whose invalid values are ignored.
func TestManualNamesTheIgnoredValues(t *testing.T) {
	page := testfile.Text(t, "../../../../docs/SCENARIOS.md")
	listed := regexp.MustCompile(`other\s+software\s+may\s+use[^.]+`).FindString(page)
	for _, s := range allSettings() {
		v, _ := From([]string{s.variable() + "=no-1"}).Plan("scenario:single") // most settings refuse it
		ignored := strings.Contains(strings.Join(v.warnings, "\n"), "is ignored")
		if ignored != strings.Contains(listed, "`"+s.variable()+"`") {
			t.Errorf("scenario ignores an invalid %s: %t, but the manual says %q", s.variable(), ignored, listed)
		}
	}
}
