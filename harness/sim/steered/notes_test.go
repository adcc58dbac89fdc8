package steered

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"gossiprpc/harness/internal/model/syntax"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/viewer"
)

// slipsIn runs a script to its end, and returns the number of notes on slips that the page gets.
func slipsIn(t *testing.T, script string) int {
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
	slips := slices.Concat(syntax.RunNotes, syntax.Parse([]byte(script)).Notes())
	isOther := func(note string) bool { return !slices.Contains(slips, note) }
	return len(slices.DeleteFunc(state.End.Notes, isOther))
}

func TestPageGetsTheNotes(t *testing.T) {
	const script = "cluster 4 brr\nawait joined\nkill node4\nmenu 1\nawait results\nrestart node4\nmenu 3\n" +
		"expect case 1\nawait menu Consensus\npause node3\nconverge monitor 1m\nstop\nheal"
	if got := slipsIn(t, script); got != 4 {
		t.Errorf("%d notes, want one each on the earlier case, the old text, the missing verdict and stop", got)
	}
}

func TestShippedScriptsHaveNoSlip(t *testing.T) {
	needs.Seconds(t)
	names, texts, err := scenario.Shipped()
	if err != nil {
		t.Fatal(err)
	}
	for i, text := range texts {
		script := syntax.Parse([]byte(text))
		if notes := script.Notes(); len(notes) > 0 {
			t.Errorf("%s: %q", names[i], notes)
		}
		if !script.Assume(syntax.FactsOn("sim")).Skips() && slipsIn(t, text) > 0 {
			t.Errorf("%s gets a note on a slip", names[i])
		}
	}
}
