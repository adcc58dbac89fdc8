package settings

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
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
		{"OUTAGE=planned", targets.Names(), nil},
		{"STALL=1", targets.Names(), nil},
		{"QUORUM=majority", targets.Names(), nil},
		{"PAUSE=1", []string{scenario, "demo", "measure"}, []string{adviseOnAll}},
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

// strict has the variables whose invalid values stopped a scenario in version 1.2.0. Never add to this list: a user's
// shell may already have a variable with the name of a new setting.
var strict = strings.Fields(`AGREE BACKEND BEGIN BUILD_BASE CALM CASES CONTEXT DEATH DETAILS DETECTOR FAIL FIGURES
	FIRST_PORT FRESHNESS GOSSIP HEARTBEAT HOSTS IMAGE KEY LIVE_PAGE LOSS MIX MUTANTS NODE NODES NODE_IMAGE PER_POD
	PHI_THRESHOLD PREFIX PROTOCOL PYTHON_NODES REPEAT RUNS RUN_BASE SEED SEEDS SERVERS_LOSS SIZES SMALL_SIZES SPEED STEPS`)

func TestForeignValuesOfNewerSettingsStopNoScenario(t *testing.T) {
	want, err := From(nil).Plan("scenario:single")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range allSettings() {
		if slices.Contains(strict, s.variable()) {
			continue
		}
		pair := s.variable() + "=other-1"
		got, err := From([]string{pair}).Plan("scenario:single")
		if err != nil {
			t.Errorf("%v; want the tag foreign on the field %s", err, s.Name)
		} else if fmt.Sprint(got.Options().Values()) != fmt.Sprint(want.Options().Values()) {
			t.Errorf("%s changes the cluster", pair)
		}
		_, err = From(nil).With("--"+s.flag, "other-1").Plan("scenario:single")
		if err == nil && s.Type.Kind() != reflect.String {
			t.Errorf("--%s=other-1 is accepted, although a flag is never foreign", s.flag)
		}
	}
}
