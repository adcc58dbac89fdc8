package figures

import (
	"math"
	"regexp"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
)

// TestTheReportsFiguresShowTimes checks the numbers that the sheets give to the figures of the original's report.
func TestTheReportsFiguresShowTimes(t *testing.T) {
	sheets, err := reportSheets(nil, "settings")
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	for _, s := range sheets {
		texts[s.name] = s.title + "\n" + s.note
		for _, p := range s.panels {
			texts[s.name] += "\n" + p.title + "\n" + strings.ReplaceAll(p.y, "\n", ": ")
		}
	}
	if claim := regexp.MustCompile(`(?m)figures? \d+|^\d+: `).FindString(texts["report-counts"]); claim != "" {
		t.Errorf("the sheet of messages and false failures says %q, but the report plots only times", claim)
	}
	for _, want := range []string{
		"one node dies: time (s), figure 5", "two die at once: time (s), figure 6", "comes back: time (s), figure 7",
		"\nrandom, figure 8", "\nrr, figure 9", "\nbrr, figure 10", "\nscrr, figure 11",
	} {
		if !strings.Contains(texts["report-times"], want) {
			t.Errorf("the sheet of times lacks %q", want)
		}
	}
}

func TestFewRunsShowTheirRange(t *testing.T) {
	if d := aroundOrRange(1, trial.Mean([]float64{40, 60})); d.low != 40 || d.high != 60 {
		t.Errorf("two runs: %+v, want a bar from 40 to 60", d)
	}
	if d := aroundOrRange(1, trial.Mean([]float64{40, 50, 50, 50, 60})); math.Abs(d.high-58.78) > 0.01 {
		t.Errorf("five runs: %+v, want the confidence interval, up to 58.78", d)
	}
}

func TestFrontierDrawsFalseVerdictsOnlyIfThereAreAny(t *testing.T) {
	for wrong, panels := range map[time.Duration]int{0: 4, time.Second: 8} {
		var h history.History
		h.Calm.Verdicts.Time, h.Calm.Verdicts.Watched = wrong, time.Minute
		q := &trial.Series{Trial: DefaultOptions().trials(8, 0)[0], Histories: trial.Histories{h}}
		s := frontierSheet([]*trial.Series{q}, "")
		if len(s.panels) != panels*s.columns/4 || strings.Contains(s.note, "no false failure") != (wrong == 0) {
			t.Errorf("wrong for %v: %d panels, note %q", wrong, len(s.panels), s.note)
		}
	}
}
