package compare

import (
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/internal/gossip"
)

func TestTableSaysIfOnlySomeMembersSayDown(t *testing.T) {
	run := func(a, b time.Duration) history.History {
		by := map[gossip.Address]time.Duration{"a": a, "b": b}
		return history.History{Deaths: []history.Death{{Verdicts: history.Detection{By: by}}}}
	}
	leader, none := run(2*time.Second, history.None), run(history.None, history.None)
	for _, c := range []struct {
		runs       trial.Histories
		cell, note string
	}{
		{
			trial.Histories{leader},
			"some",
			"Some: mine, crash: at most 1 of 2 members reported the death, the first after 2 s",
		},
		{trial.Histories{none, leader}, "some", "at most 1 of 2"},
		{trial.Histories{none}, "miss", ""},
		{trial.Histories{leader, run(1, 1)}, "miss", ""},
	} {
		var out strings.Builder
		e := resultRow{under: faultCondition{name: "crash"}, Series: &trial.Series{Name: "mine", Histories: c.runs}}
		comparison{}.print(terminal.On(&out), results{entries: []resultRow{e}, backend: "sim"})
		if text := out.String(); !strings.Contains(text, " "+c.cell) || !strings.Contains(text, c.note) ||
			strings.Contains(text, "Some:") != (c.note != "") {
			t.Errorf("want the cell %q and the note %q in\n%s", c.cell, c.note, text)
		}
		comparison{}.printTroubles(&out, results{entries: []resultRow{e}, backend: "sim"})
		if text := out.String(); !strings.Contains(text, "seed 0: a judge has missed the death\n  repeat it: ") {
			t.Errorf("want the command of the first run in\n%s", text)
		}
	}
}
