package tasks

import (
	"strings"
	"testing"
)

func TestFallingBackToProcessesSaysWhy(t *testing.T) {
	var out strings.Builder
	o, err := Read("demo", &out, []string{"RUNS=" + t.TempDir()})
	if err != nil || o.Backend.Name() != "local" || !strings.Contains(out.String(), "built without containers") {
		t.Errorf("%v, want local processes and the reason:\n%s", err, &out)
	}
}
