package baseline

import "testing"

func TestRecordedCoversTheAuthorsRuns(t *testing.T) {
	for _, name := range []string{"random", "rr", "scrr", "brr"} {
		for kase := 1; kase <= 3; kase++ {
			for _, nodes := range []int{8, 16, 32} {
				if Time(name, kase, nodes, 1) == "-" {
					t.Errorf("nothing for %s, case %d, %d nodes", name, kase, nodes)
				}
			}
		}
	}
	if got := Time("rr", 1, 9, 1); got != "-" {
		t.Errorf("nine nodes: %q", got)
	}
	if at1, at5 := Time("scrr", 2, 8, 1), Time("scrr", 2, 8, 5); at1 != "51.7 s" || at5 != "10.3 s" {
		t.Errorf("at SPEED=1 %q, at SPEED=5 %q, want 51.7 s and a fifth of it", at1, at5)
	}
}

// TestReadingsAreOfCasesThatEnded checks that there are no readings for cases that did not end.
// These were most of the cases that were repeated for this project.
func TestReadingsAreOfCasesThatEnded(t *testing.T) {
	for _, c := range []struct {
		read  func() ([]Reading, error)
		count int
	}{{Recorded, 36}, {Measured, 12}} {
		all, err := c.read()
		if err != nil || len(all) != c.count {
			t.Errorf("%d readings, %v, want %d", len(all), err, c.count)
		}
		for _, r := range all {
			if r.Seconds <= 0 || r.Messages <= 0 {
				t.Errorf("%+v: want a time and messages", r)
			}
		}
	}
}
