package scenario_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
)

func TestTheLimitOfRecordsCountsAddedNodes(t *testing.T) {
	for script, recorded := range map[string]bool{
		"cluster 62 brr | add | add":                       true,
		"cluster 62 brr | add | add | add":                 false,
		"cluster 61 brr | repeat 2 add ; add":              false,
		"env MORE=3 | cluster 62 brr | repeat $MORE add":   false,
		"cluster 62 brr | add | [docker] repeat 9 add":     true,
		"cluster 62 brr | repeat 9 sleep 1ms | [sim] add ": true,
	} {
		o := simtest.Options(t, 1)
		out, err := scenario.Run(t.Context(), o, "grow.txt", []byte(strings.ReplaceAll(script, " | ", "\n")))
		if err != nil || out.Verdict != harness.Ran {
			t.Fatalf("%s: %s %q, %v", script, out.Verdict, out.Reasons, err)
		}
		if _, err := os.Stat(filepath.Join(out.Folder, harness.RecordFolder)); (err == nil) != recorded {
			t.Errorf("%s: the folder of records: %v, want it to exist: %v", script, err, recorded)
		}
	}
}
