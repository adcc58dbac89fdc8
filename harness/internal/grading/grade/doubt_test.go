package grade

import (
	"testing"
	"time"

	"gossiprpc/harness/internal/grading/check"
)

func TestLoadThatRaisesADoubt(t *testing.T) {
	var (
		calm     = load{length: 10 * time.Second, stall: 60 * time.Millisecond, processor: time.Second}
		stalled  = load{length: 10 * time.Second, stall: 150 * time.Millisecond, processor: time.Second}
		starting = load{length: 900 * time.Millisecond, processor: 900 * time.Millisecond}
		heavy    = load{length: 10 * time.Second, processor: 5 * time.Second}
	)
	for _, c := range []struct {
		load             load
		step             int
		ifPass, ifFailed bool
	}{
		{calm, 1, false, false},
		{calm, 5, false, false},
		{calm, 7, false, true},
		{stalled, 1, true, true},
		{stalled, 5, true, true},
		{stalled, 7, false, true},
		{starting, 1, false, false},
		{starting, 2, false, false},
		{heavy, 1, false, true},
		{heavy, 3, true, true},
		{heavy, 7, false, true},
	} {
		for status, want := range map[check.Status]bool{check.Pass: c.ifPass, check.Fail: c.ifFailed} {
			if got := c.load.doubt(check.Step{Number: c.step, Status: status}); (got != "") != want {
				t.Errorf("step %d, %s, %+v: the doubt is %q, want one: %t", c.step, status, c.load, got, want)
			}
		}
	}
}

func TestFailuresThatRaiseADoubt(t *testing.T) {
	failed := func(came, output string) Result {
		return Result{Steps: []check.Step{{Status: check.Fail, Explanation: &check.Explanation{Came: came, Output: output}}}}
	}
	for name, c := range map[string]struct {
		result               Result
		isolated, unisolated bool
	}{
		"passed":          {Result{Steps: []check.Step{{Status: check.Pass}}}, false, false},
		"no program":      {Result{Problem: "no file named command"}, false, false},
		"its own limit":   {Result{Problem: "stopped at 3000 MB of memory, the limit is 2048 MB"}, false, false},
		"a syntax error":  {failed("exit status 1", "SyntaxError"), false, true},
		"out of memory":   {failed("it has ended by itself after 2.0 s: signal: killed", ""), true, true},
		"a full disk":     {failed("exit status 1", "OSError: No space left on device"), true, true},
		"no room to copy": {Result{Problem: "copy: no space left on device"}, true, true},
	} {
		wanted := map[isolation]bool{ownFolders: c.isolated, ownNetwork: c.unisolated, notIsolated: c.unisolated}
		for level, want := range wanted {
			if got := level.doubt(c.result); (got != "") != want {
				t.Errorf("%s, isolation %d: the doubt is %q, want one: %t", name, level, got, want)
			}
		}
	}
}

func TestALoadBelongsToItsStep(t *testing.T) {
	at := func(ms int64) time.Time { return time.UnixMilli(ms) }
	used := 5 * time.Second
	m := newLoadMeter(at(0), func() time.Duration { return used })
	m.probe(at(20))
	m.probe(at(340))
	m.probe(at(360))
	used += time.Second
	for _, c := range []struct {
		end  int64
		want load
	}{
		{370, load{length: 370 * time.Millisecond, stall: 300 * time.Millisecond, processor: time.Second}},
		{390, load{length: 20 * time.Millisecond}},
		{910, load{length: 520 * time.Millisecond, stall: 500 * time.Millisecond}}, // no probe has seen this stall
	} {
		if got := m.take(at(c.end)); got != c.want {
			t.Errorf("until %d ms: %+v, want %+v", c.end, got, c.want)
		}
	}
}
