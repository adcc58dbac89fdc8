package replay_test

import (
	"strings"
	"testing"
)

func TestWhyExplainsAVerdictThatStands(t *testing.T) {
	for script, want := range map[string]bool{
		"cluster 6 rr fail=5s; await settled; kill node5 node6":                               true,
		"cluster 6 brr; await settled; kill node6; pause node1; sleep 30s; resume node1":      true,
		"cluster 6 brr; await settled; kill node6; sleep 30s; restart node1; restart monitor": false,
		"cluster 6 brr; await settled; kill node6; sleep 30s; restart node6":                  false,
	} {
		got := why(t, folderOf(t, 0, script+"; sleep 30s"), "node6")
		if !strings.Contains(got, "declared failed at") || strings.Contains(got, "the verdict stood") != want {
			t.Errorf("%s: want an observer against the verdict: %t\n%s", script, want, got)
		}
	}
}
