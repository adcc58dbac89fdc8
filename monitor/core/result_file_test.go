package core

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	_ "gossiprpc/internal/property"
	"gossiprpc/monitor/testcase"
)

// TestResultsAreWrittenOnceInOrder lets writes fail and the provider answer at random. In the
// end both files must have every result once and in order, and each must have been printed
// once.
func TestResultsAreWrittenOnceInOrder(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		c := newCore(r)
		now := time.Unix(0, 0)
		files, want, told := map[string]string{}, map[string]string{}, ""
		var writes []machine.Write
		var asked []uint64
		take := func(effects []machine.Effect) {
			for _, e := range effects {
				switch e := e.(type) {
				case machine.Write:
					if slices.ContainsFunc(writes, func(w machine.Write) bool { return w.File == e.File }) {
						r.Fatalf("two writes to %s are under way at once", e.File)
					}
					writes = append(writes, e)
				case machine.Print:
					told += e.Text
				}
			}
		}
		results := rapid.IntRange(1, 20).Draw(r, "results")
		for finished, steps := 0, 0; finished < results || len(c.queue) > 0; steps++ {
			if steps > 10_000 {
				r.Fatalf("%d of %d results still wait", len(c.queue), finished)
			}
			switch action := rapid.IntRange(0, 4).Draw(r, "action"); {
			case action == 0 && finished < results:
				q := queuedResult{result: testcase.Result{Case: testcase.Single, Messages: int64(finished)}}
				if rapid.Bool().Draw(r, "asks") {
					q.lookupID = c.nextID()
					asked = append(asked, q.lookupID)
				}
				for _, f := range c.resultFiles {
					block, err := f.block(q.result)
					if err != nil {
						r.Fatal(err)
					}
					want[f.file] += string(block)
				}
				finished++
				c.finish(now, q)
				take(c.Step(now, machine.Tick{}))
			case action == 1 && len(asked) > 0:
				i := rapid.IntRange(0, len(asked)-1).Draw(r, "answered")
				id := asked[i]
				asked = slices.Delete(asked, i, i+1)
				take(c.Step(now, machine.Ended{ID: id, Error: &machine.CallError{Text: "away"}}))
			case len(writes) > 0:
				i := rapid.IntRange(0, len(writes)-1).Draw(r, "ended")
				w, ended := writes[i], machine.Written{ID: writes[i].ID}
				writes = slices.Delete(writes, i, i+1)
				if action == 2 {
					ended.Error = "full"
				} else {
					files[w.File] += string(w.Data)
				}
				take(c.Step(now, ended))
			default:
				if at, due := c.Deadline(); due {
					now = at
				}
				take(c.Step(now, machine.Tick{}))
			}
		}
		if diff := cmp.Diff(want, files); diff != "" {
			r.Errorf("the files: -want +got\n%s", diff)
		}
		for n := range results {
			if line := fmt.Sprintf("consensus:  %d\n", n); strings.Count(told, line) != 1 {
				r.Errorf("people were told %d times of result %d", strings.Count(told, line), n)
			}
		}
		if text := c.unwritten(); text != "" {
			r.Errorf("in the end %q", text)
		}
	})
}

type fataler interface{ Fatal(args ...any) }

func newCore(t fataler) *Core {
	c, err := New(DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestWaitingResultsAreBounded(t *testing.T) {
	c := newCore(t)
	for n := range maxQueued + 7 {
		c.finish(time.Unix(0, 0), queuedResult{result: testcase.Result{Case: testcase.Single, Messages: int64(n)}})
	}
	effects := c.Step(time.Unix(0, 0), machine.Tick{})
	var lost []string
	for _, e := range effects {
		if l, ok := e.(machine.Log); ok && strings.Contains(l.Text, "result not written") {
			lost = append(lost, l.String())
		}
	}
	if len(c.queue) != 1000 || len(lost) != 7 || !strings.Contains(lost[0], "consensus: 1000\n") {
		t.Errorf("%d wait, lost: %q", len(c.queue), lost)
	}
	if text := fmt.Sprint(effects); strings.Count(text, "consensus:  ") != 7 {
		t.Error("people were not told of each lost result")
	}
	effects = c.Step(time.Unix(0, 0), machine.Line{Text: "stop"})
	if exit, _ := effects[len(effects)-1].(machine.Exit); !strings.Contains(exit.Error, "lacks 7 of the results") {
		t.Errorf("the monitor ends with %+v, want an error that counts the lost results", exit)
	}
}

// TestResultFilesRetrySeparately checks that a failed write delays only its own file, and that
// the earlier retry determines the monitor's deadline.
func TestResultFilesRetrySeparately(t *testing.T) {
	for _, order := range [][2]int{{0, 1}, {1, 0}} {
		c := newCore(t)
		began := time.Unix(1000, 0)
		c.finish(began, queuedResult{})
		for i, n := range order {
			ended := machine.Written{ID: c.resultFiles[n].writeID, Error: "disk full"}
			c.Step(began.Add(time.Duration(i)*time.Second), ended)
		}
		if at, due := c.Deadline(); !due || !at.Equal(began.Add(firstRetry)) {
			t.Errorf("%v: due %v at %v, want %v after the first failure", order, due, at, firstRetry)
		}
		each := "%s: 1 not written yet, trying again: disk full"
		want := fmt.Sprintf(each+"; "+each, c.resultFiles[0].file, c.resultFiles[1].file)
		if got := c.unwritten(); got != want {
			t.Errorf("unwritten: %q, want %q", got, want)
		}
		// The first file takes the result. The second takes neither this result nor the next.
		first, second := c.resultFiles[order[0]], c.resultFiles[order[1]]
		c.Step(began.Add(firstRetry), machine.Tick{})
		c.Step(began.Add(firstRetry), machine.Written{ID: first.writeID})
		c.finish(began.Add(firstRetry), queuedResult{})
		if first.writeID == 0 || second.writeID != 0 || first.written != 1 || second.written != 0 {
			t.Errorf("%v: the files are at %+v and %+v", order, first, second)
		}
	}
}

// TestPeopleAreToldOfASlowDisk checks that a slow write is reported once, and that results
// behind it are reported at once. The slow write must not be retried, because it is still
// under way.
func TestPeopleAreToldOfASlowDisk(t *testing.T) {
	c, began := newCore(t), time.Unix(1000, 0)
	f := c.resultFiles[0]
	var effects []machine.Effect
	step := func(after time.Duration, ev machine.Event) {
		effects = append(effects, c.Step(began.Add(after), ev)...)
	}
	const why = "the write has not finished after 5s"
	told := func() int { return strings.Count(fmt.Sprint(effects), "this result is not written yet, "+why) }
	writes := func() (n int) {
		for _, e := range effects {
			if w, ok := e.(machine.Write); ok && w.File == f.file {
				n++
			}
		}
		return n
	}
	c.finish(began, queuedResult{})
	step(0, machine.Written{ID: c.resultFiles[1].writeID})
	step(slowWrite-1, machine.Tick{})
	if at, due := c.Deadline(); !due || !at.Equal(began.Add(slowWrite)) || told() > 0 || c.unwritten() != "" {
		t.Fatalf("due at %v (%v), told %d times, %q before it is slow", at, due, told(), c.unwritten())
	}
	step(slowWrite, machine.Tick{})
	c.finish(began.Add(slowWrite+1), queuedResult{})
	step(slowWrite+1, machine.Written{ID: c.resultFiles[1].writeID})
	if told() != 2 || c.unwritten() != f.file+": 2 not written yet, "+why {
		t.Errorf("told %d times; %q", told(), c.unwritten())
	}
	if at, due := c.Deadline(); due {
		t.Errorf("something is due at %v", at)
	}
	if n := writes(); n != 1 {
		t.Errorf("%d writes, want one", n)
	}
	for range 2 {
		step(time.Minute, machine.Written{ID: f.writeID})
	}
	if n := writes(); n != 2 || told() != 2 || c.unwritten() != "" {
		t.Errorf("%d writes, told %d times, %q in the end", n, told(), c.unwritten())
	}
	if text := fmt.Sprint(effects); strings.Count(text, "all results are written") != 1 {
		t.Errorf("people are not told once that both are written: %s", text)
	}
}

func TestAnOutcomeOfNoWriteSaysNothing(t *testing.T) {
	if effects := newCore(t).Step(time.Unix(0, 0), machine.Written{}); effects != nil {
		t.Errorf("%v", effects)
	}
}

// TestAResultWithoutALineIsInTheFile checks that a number that JSON cannot hold affects only
// results.jsonl, and that the error is printed.
func TestAResultWithoutALineIsInTheFile(t *testing.T) {
	c := newCore(t)
	c.finish(time.Unix(0, 0), queuedResult{result: testcase.Result{Case: testcase.Single, Seconds: math.NaN()}})
	data := map[string]string{}
	effects := c.Step(time.Unix(0, 0), machine.Tick{})
	for _, e := range effects {
		if w, ok := e.(machine.Write); ok {
			data[w.File] = string(w.Data)
		}
	}
	if data["results.txt"] == "" || data["results.jsonl"] != "" {
		t.Errorf("written: %q", data)
	}
	if text := fmt.Sprint(effects); !strings.Contains(text, "unsupported value: NaN") {
		t.Errorf("the reason is not said: %s", text)
	}
}

// TestStateMapsThatDoNotFit checks that only a node's own state is kept beyond the limit,
// that strings count, and that a new state map replaces the node's old one.
func TestStateMapsThatDoNotFit(t *testing.T) {
	known := []gossip.Address{"a:1", "b:1"}
	both := func(status string) gossip.StateMap {
		return gossip.NewStateMap([]gossip.EndpointState{{Address: "a:1", Status: status}, {Address: "b:1", Status: status}})
	}
	k := stateMapMemory{limit: 2*stateSize + 10, sizes: map[gossip.Address]int{}}
	for _, c := range []struct {
		of     gossip.Address
		status string
		kept   int
	}{
		{"a:1", "12345", 2},  // just fits
		{"a:1", "12345", 2},  // replaces the first
		{"b:1", "", 1},       // no room beside the state map of a:1
		{"a:1", "123456", 1}, // more than fits
	} {
		kept := k.keep(c.of, both(c.status), known)
		if len(kept) != c.kept {
			t.Errorf("%s telling %q: %d states kept, want %d", c.of, c.status, len(kept), c.kept)
		}
		want := 2 * (stateSize + len(c.status))
		if c.kept == 1 {
			want = 2*stateSize + len(c.status) // the name counts as stateSize, whatever its length
		}
		if k.sizes[c.of] != want {
			t.Errorf("%s telling %q: kept as %d bytes, want %d", c.of, c.status, k.sizes[c.of], want)
		}
		for _, s := range kept {
			if s.Status != c.status {
				t.Errorf("%s telling %q: %q is kept of %s", c.of, c.status, s.Status, s.Address)
			}
		}
	}
	// The usual status is a constant and takes no memory. Other texts count.
	k = stateMapMemory{limit: 10 * stateSize, sizes: map[gossip.Address]int{}}
	for status, want := range map[string]int{gossip.StatusNormal: 2 * stateSize, "odd": 2*stateSize + 2*len("odd")} {
		k.keep("a:1", both(status), known)
		if k.sum != want {
			t.Errorf("states %q take %d bytes, want %d", status, k.sum, want)
		}
	}
	// Names of unknown nodes count too.
	k.keep("a:1", gossip.StateMap{{Address: "stranger:1", Status: gossip.StatusNormal}}, known)
	if want := stateSize + len("stranger:1"); k.sum != want {
		t.Errorf("a stranger's state takes %d bytes, want %d", k.sum, want)
	}
}

// TestAForgottenNodesStatesMakeRoom checks that forgetting a node also forgets its state map.
func TestAForgottenNodesStatesMakeRoom(t *testing.T) {
	c, err := New(DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	now := time.Unix(1000, 0)
	c.Step(now, machine.Called{Request: machine.Register{Node: "a:1"}})
	c.Step(now, machine.Called{Request: machine.States{Node: "a:1", Map: gossip.StateMap{{Address: "a:1", Status: gossip.StatusNormal}}}})
	if c.states.sum != stateSize {
		t.Fatalf("the states take %d bytes, want %d", c.states.sum, stateSize)
	}
	c.Step(now, machine.Line{Text: "forget a"})
	if c.state.Len() != 0 || c.states.sum != 0 {
		t.Errorf("%d nodes, whose states take %d bytes, want none", c.state.Len(), c.states.sum)
	}
}

// TestNoNodesAreEmptyLists checks that the lists are not nil, because originals iterate over
// them.
func TestNoNodesAreEmptyLists(t *testing.T) {
	c, err := New(DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	if live, dead := c.AliveDead(); live == nil || dead == nil {
		t.Errorf("alive %#v, dead %#v, want lists", live, dead)
	}
}
