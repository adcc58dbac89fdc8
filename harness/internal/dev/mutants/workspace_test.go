package mutants

import (
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/needs"
)

// Tests of the harness read settings from the environment, and would fail with or without a mutant.
func TestTheTargetsSettingsReachNoTest(t *testing.T) {
	needs.Program(t, "env")
	target, _ := targets.Named("dev mutants")
	for name := range strings.FieldsSeq(target.Variables) {
		t.Setenv(name, "for-the-target")
	}
	t.Setenv("UNRELATED", "for-the-target")
	text, err := new(workspace).run(t.Context(), time.Minute, t.TempDir(), "env")
	if n := strings.Count(text, "=for-the-target"); err != nil || n != 1 {
		t.Errorf("%d variables are inherited, %v; want only the unrelated one", n, err)
	}
}

func TestATimeoutCountsOnlyIfATestHangs(t *testing.T) {
	const timeout = "panic: test timed out after 3m0s\n\trunning tests:\n"
	for text, slow := range map[string]bool{
		timeout + "\t\tTestA (4s)\n\t\tTestA/b (0s)\n":             true,
		timeout + "\t\tTestA (4s)\n\t\tTestB (2m51s)\n":            false,
		"--- FAIL: TestB (0.00s)\n" + timeout + "\t\tTestA (4s)\n": false,
		"panic: boom\n": false,
	} {
		if onlySlow(text, 3*time.Minute) != slow {
			t.Errorf("%q: want only slow: %v", text, slow)
		}
	}
}
