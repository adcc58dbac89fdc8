package rerun

import (
	"maps"
	"testing"
)

func TestForScriptKeepsWhatTheScriptUses(t *testing.T) {
	all := Settings{"BACKEND": "sim", "NODES": "6", "BEGIN": "joined", "FAIL": "7s", "PROTOCOL": "brr"}
	for script, want := range map[string]Settings{
		"cluster $NODES $PROTOCOL\nawait $BEGIN\n":    all,
		"cluster 2 $PROTOCOL fail=9s\nawait joined\n": {"BACKEND": "sim", "PROTOCOL": "brr"},
	} {
		if got := all.ForScript([]byte(script)); !maps.Equal(got, want) {
			t.Errorf("%q: %v, want %v", script, got, want)
		}
	}
}
