package tutorial

import (
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// TestLessonIsAScript runs a lesson's whole file, as gossiprpc scenario does.
func TestLessonIsAScript(t *testing.T) {
	text, err := files.ReadFile("01-one-death.txt")
	if err != nil {
		t.Fatal(err)
	}
	o := scenario.DefaultOptions()
	o.Backend, o.Runs, o.Seed = sim.Backend{}, t.TempDir(), 1
	if outcome, err := scenario.Run(t.Context(), o, "lesson.txt", text); err != nil || outcome.Verdict != harness.Pass {
		t.Errorf("%+v, error %v", outcome, err)
	}
}

func TestMistakesInALesson(t *testing.T) {
	for sections, want := range map[string]string{
		"":                                     "want title, show",
		"-- quiz --\n":                         `section "quiz": want lesson`,
		"-- lesson --\r\ntitel: A\r\n":         `lesson: "titel: A": want title`,
		"-- lesson --\npredict: many":          "want nodes, highest, or a whole number",
		"-- cues --\nverdict":                  "want key: value",
		"-- change --\nnodes: 4":               "want choices in braces",
		"-- change --\nprotocol: {rr|swim}":    "the script has none of these choices",
		"loss 1%\n-- change --\nlost: {1|2}%":  "does nothing in the student's own cluster",
		"-- change --\nn: {4|8}\n-- play --":   "want it before the section change",
		"-- claims --\n* | found, s: soon":     "want a range",
		"-- claims --\n16 | found, s: 1 to 20": "no such variant",
	} {
		_, err := Parse("a.txt", []byte("cluster 8 brr\n"+sections))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want %q", sections, err, want)
		}
	}
}
