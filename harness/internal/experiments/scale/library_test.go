//go:build linux

package scale

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/support/terminal"
)

// TestBeside checks that all results are printed, that memberlist may not be faster at any size, and that
// a missing result does not pass.
func TestBeside(t *testing.T) {
	for theirs, slow := range map[float64]bool{5: false, 2: true} {
		var out bytes.Buffer
		err := beside(terminal.On(&out), time.Minute, []resultsAtSize{
			{
				8,
				result{Joined: 0.5, Found: 2.5, Cores: 0.01, Bytes: 432},
				result{Joined: 0.25, Found: 6, Cores: 0.008, Bytes: 99},
			},
			{32, result{Found: 1}, result{Found: 9}},
			{32, result{Found: 3}, result{Found: theirs}},
		})
		if errors.Is(err, ErrFailed) != slow {
			t.Errorf("3 s beside %v s: %v", theirs, err)
		}
		for _, want := range []string{"32", "2.5", "0.125", "432", "6.0", "0.100", "1.0 to 3.0", "99", "1m0s"} {
			if !strings.Contains(out.String(), want) {
				t.Errorf("no %s in\n%s", want, &out)
			}
		}
	}
	var out bytes.Buffer
	lost := errors.New("it never joined")
	err := beside(terminal.On(&out), time.Minute, []resultsAtSize{{
		8,
		result{err: lost},
		result{Found: 6},
	}})
	if !errors.Is(err, lost) || errors.Is(err, ErrFailed) || !strings.Contains(out.String(), "unknown") || !strings.Contains(out.String(), "6.0") {
		t.Errorf("%v\n%s", err, &out)
	}
}

func TestLibraryMissesAnAim(t *testing.T) {
	for _, ours := range []libraryResults{{Bytes: 501}, {Cores: 1.6}, {Wrong: 1}} {
		if err := (resultsAtSize{
			8,
			result{libraryResults: ours},
			result{Bytes: 100, Cores: 1},
		}).check(); !errors.Is(err, ErrFailed) {
			t.Errorf("%+v: %v", ours, err)
		}
	}
}

// TestReadingVerdicts checks that repeated lines count once, and that a verdict about a running member is a mistake.
func TestReadingVerdicts(t *testing.T) {
	m := &members{names: map[string]bool{}, known: map[[2]string]bool{}}
	hear := func(lines string) {
		for line := range strings.SplitSeq(lines, ", ") {
			m.hear(line)
		}
	}
	hear("known a a, known a b, known b a, known c a, failed c b")
	w := history.Watch(m, true)
	w.Runs("b", false)
	hear("failed b a, failed b a, failed c a, known c a")
	if w.Final("b", 0) || len(m.known) != 3 {
		t.Errorf("%d pairs have met, want 3; and c has not declared b failed yet", len(m.known))
	}
	hear("failed b c")
	if mistakes := w.Recorder.History().Mistakes; !w.Final("b", 0) || len(mistakes) != 1 || m.early != 1 {
		t.Errorf("mistakes %v and %d early ones, want one of each, and a final verdict", mistakes, m.early)
	}
}
