package websim

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/viewer"
)

// hasSlip runs a script to its end, and reports whether the page gets the note on an earlier test case.
func hasSlip(t *testing.T, script string) bool {
	t.Helper()
	act, err := json.Marshal(Act{Do: "script", Text: script})
	if err != nil {
		t.Fatal(err)
	}
	state := viewer.NewState()
	c := New(state.Put)
	do(t, c, string(act))
	for c.Playing() {
		c.Advance(time.Minute)
	}
	if state.End == nil || state.End.Verdict != "pass" {
		t.Fatalf("the script ends with %+v, want a pass:\n%s", state.End, script)
	}
	return slices.Contains(state.End.Notes, syntax.EarlierCaseNote)
}

func TestPageGetsTheNote(t *testing.T) {
	const script = "cluster 4 brr\nawait joined\nkill node4\nmenu 1\nawait results\nrestart node4\nmenu 3\nexpect case 1"
	if !hasSlip(t, script) {
		t.Error("no note on the earlier case")
	}
}

func TestShippedScriptsHaveNoSlip(t *testing.T) {
	needs.Seconds(t)
	names, texts, err := scenario.Shipped()
	if err != nil {
		t.Fatal(err)
	}
	for i, text := range texts {
		if !syntax.Parse([]byte(text)).Assume(syntax.FactsOn("sim")).Skips() && hasSlip(t, text) {
			t.Errorf("%s gets a note on a slip", names[i])
		}
	}
}
