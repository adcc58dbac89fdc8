package timeline

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
)

func at(second int) time.Time { return time.Unix(int64(second), 0) }

func on(verb Verb, names ...string) Action { return Action{Verb: verb, Processes: names} }

func started() *Timeline {
	t := &Timeline{}
	do(t, 0, on(Start, "a", "b", "c", harness.Monitor))
	return t
}

func do(t *Timeline, second int, a Action) *Step {
	s := t.Begin(at(second), a)
	t.End(at(second), at(second))
	return s
}

func see(t *Timeline, second int, dead ...string) {
	v := Verdicts{Known: map[string]bool{"a": true, "b": true, "c": true}, Dead: map[string]bool{}}
	for _, node := range dead {
		v.Dead[node] = true
	}
	t.SeeVerdicts(at(second), v)
}

func TestTrueState(t *testing.T) {
	link := func(verb Verb, share float64, text string) Action {
		return Action{Verb: verb, From: []string{"a"}, To: []string{"a", "b"}, Share: share, Text: text}
	}
	split := Action{Verb: Partition, Groups: [][]string{{"a"}}}
	for _, c := range []struct {
		actions []Action
		want    string // the condition of a, the nodes that are up, the link from a to b, and the loss
	}{
		{[]Action{on(Pause, "a"), on(Resume, "a")}, "running [a b c] {false 0 } 0"},
		{[]Action{on(Kill, "a"), on(Pause, "a"), on(Resume, "a")}, "killed [b c] {false 0 } 0"},
		{[]Action{on(Unplug, "a"), on(Kill, "a")}, "unplugged [b c] {false 0 } 0"},
		{[]Action{on(Leave, "a"), on(Add, "d")}, "left [b c d] {false 0 } 0"},
		{[]Action{split, on(Restart, "a")}, "running [b c] {false 0 } 0"},
		{[]Action{split, on(Pause, "a"), on(Heal)}, "paused [b c] {false 0 } 0"},
		{[]Action{split, link(Cut, 1, ""), on(Reunite)}, "running [a b c] {true 0 } 0"},
		{[]Action{link(Cut, 1, ""), link(Loss, 0.5, "")}, "running [a b c] {true 0 } 0"},
		{[]Action{link(Cut, 1, ""), link(Calls, 0, "hang"), link(Mend, 0, "")}, "running [a b c] {false 0 hang} 0"},
		{[]Action{link(Loss, 0.5, ""), {Verb: Loss, Share: 0.2}}, "running [a b c] {false 0.5 } 0.2"},
		{[]Action{link(Calls, 0, "drop"), {Verb: Heal, Share: 0.1}}, "running [a b c] {false 0 } 0.1"},
	} {
		line := started()
		describe := func() string {
			s := line.State()
			return fmt.Sprint(s.Processes["a"], " ", line.Nodes(line.Up), s.Links[harness.Link{From: "a", To: "b"}], s.Loss)
		}
		for _, a := range c.actions {
			before, last := describe(), line.Last()
			line.Begin(at(1), a)
			if line.Undo(at(1)); describe() != before || line.Last() != last {
				t.Errorf("a refused %s has changed %s to %s", a.Verb, before, describe())
			}
			do(line, 1, a)
		}
		if got := describe(); got != c.want {
			t.Errorf("%v: %s, want %s", c.actions, got, c.want)
		}
	}
}

func TestAStartingNodeIsNotUp(t *testing.T) {
	line := started()
	line.Begin(at(1), on(Restart, "a"))
	during := line.Up("a")
	if line.End(at(9), at(9)); during || !line.Up("a") {
		t.Errorf("up during the start: %t, and after it: %t", during, line.Up("a"))
	}
}

func TestLastSteps(t *testing.T) {
	line := started()
	kill, restart := do(line, 1, on(Kill, "a")), do(line, 2, on(Restart, harness.Monitor))
	start, status := do(line, 3, Action{Verb: Menu, Case: 1}), do(line, 4, on(Menu))
	got := []*Step{line.LastOnNodes(), line.LastChange(), line.LastCase(), line.CaseStart(1), line.Last()}
	if want := []*Step{kill, restart, start, start, status}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	see(line, 5, "a", "b")
	a, b := line.CauseOfCase(start, []string{"a"}, false), line.CauseOfCase(start, []string{"b"}, false)
	if a != kill || b != start {
		t.Errorf("the case about the dead node counts from %v, and that about the running one from %v", a, b)
	}
	line.Count(Poll{at(6), at(6)}, Results, 1)
	if line.CaseStart(2) != nil {
		t.Error("a case is running after its result")
	}
	if next := do(line, 6, Action{Verb: Menu, Case: 2}); line.CaseStart(2) != next || line.CaseStart(1) != start {
		t.Error("the two results do not have their own starts")
	}
}

// The twin keeps every poll: + found the fact, - missed it, and ! is an action. Each takes one second.
func TestFirstHeldAgreesWithAllPolls(t *testing.T) {
	for seed := range uint64(300) {
		r, line, log, steps := rand.New(rand.NewPCG(seed, 0)), started(), "", map[int]*Step{}
		for i := range 20 {
			if log += string("+-!"[r.IntN(3)]); log[i] == '!' {
				steps[i] = do(line, i, on(Other))
			} else {
				line.Observe(Poll{at(i), at(i)}, Joined, log[i] == '+')
			}
		}
		for i, step := range steps {
			var want Observation
			if next := strings.Index(log[i:], "+"); next >= 0 {
				missed := strings.LastIndex(log[:i+next], "-")
				seen := missed + 1 + strings.Index(log[missed+1:], "+")
				if want.Seen, want.Already = at(seen), seen < i; missed >= 0 {
					want.Missed = at(missed)
				}
			}
			if got := line.FirstHeld(step, Joined); got != want {
				t.Fatalf("%s, since second %d: %+v, want %+v", log, i, got, want)
			}
		}
	}
}

func TestWithin(t *testing.T) {
	o := Observation{Missed: at(10), Seen: at(12)}
	for limit, want := range map[time.Duration]string{9: "12s false", 10: "12s false", 11: "11s true", 13: "12s true"} {
		if got := fmt.Sprint(o.Within(at(0), limit*time.Second)); got != want {
			t.Errorf("within %d s: %s, want %s", limit, got, want)
		}
	}
}

func TestWithdrawals(t *testing.T) {
	// In a history, k kills the node, r restarts it, m starts the case, and d and a are verdicts.
	for history, want := range map[string]string{ // withdrawn, down all along
		"kmd": "false true", "kmda": "true true", "mkdad": "true true", "kdrakm": "false true",
		"mda": "false false", "mdak": "false false", "kmdrak": "false false", "kdarm": "false false",
	} {
		line := started()
		for i, letter := range history {
			switch letter {
			case 'd':
				see(line, i, "a")
			case 'a':
				see(line, i)
			default:
				do(line, i, map[rune]Action{'k': on(Kill, "a"), 'r': on(Restart, "a"), 'm': {Verb: Menu, Case: 1}}[letter])
			}
		}
		if got := fmt.Sprint(line.Withdrawn("a"), line.DownAllAlong("a", line.LastCase(), at(99))); got != want {
			t.Errorf("%s: %s, want %s", history, got, want)
		}
	}
}
