package history

import "testing"

func TestAJudgeCountsAgainWhenItIsBack(t *testing.T) {
	s := &stage{}
	w := Watch(s, true)
	w.Runs("c", false)
	w.Suspend("b", true)
	s.second = 3
	w.Declare("a", "c", true)
	without := Verdict(w.Recorder.History())
	w.Suspend("b", false)
	s.second = 5
	w.Declare("b", "c", true)
	if with := Verdict(w.Recorder.History()); without != 3 || with != 5 {
		t.Errorf("verdict after %v s without b, and %v s with it; want 3 and 5", without, with)
	}
}

func TestMarkFaultyKeepsEarlierVerdictsIfItAddsNodes(t *testing.T) {
	s := &stage{}
	w := Watch(s, false)
	w.MarkFaulty("a")
	s.second = 1
	if w.MarkFaulty("a", "b"); w.faulty.Since != 0 {
		t.Errorf("with one more node, verdicts count from %v, want 0s", w.faulty.Since)
	}
	if w.MarkFaulty("c"); w.faulty.Since.Seconds() != 1 {
		t.Errorf("with another node, verdicts count from %v, want 1s", w.faulty.Since)
	}
}
