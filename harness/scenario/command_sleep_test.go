package scenario_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

// action is something that a script did to its cluster, with the time on the cluster's clock.
type action struct {
	what string
	at   time.Time
}

// actions simulates a script on six nodes of brr. A round then takes 3 s, and a cycle 9 s.
func actions(t *testing.T, script string, seed uint64) (all []action) {
	t.Helper()
	var began time.Time
	o := simtest.Options(t, seed)
	o.Protocol, o.Nodes, o.Unrecorded = "brr", 6, true
	o.Diary = func(line []byte) {
		var e struct {
			At     float64 `json:"at_s"`
			Event  string
			Detail json.RawMessage
		}
		err := json.Unmarshal(line, &e)
		switch e.Event {
		case "cluster":
			err = json.Unmarshal(e.Detail, &struct{ Began *time.Time }{&began})
		case "kill", "interrupt", "restart", "pause", "resume", "add", "partition", "cut", "loss", "heal", "mark":
			at := began.Add(time.Duration(e.At * float64(time.Second)))
			all = append(all, action{fmt.Sprintf("%s %s", e.Event, e.Detail), at})
		}
		if err != nil {
			t.Error(err)
		}
	}
	if _, err := scenario.Run(t.Context(), o, "script", []byte(script)); err != nil {
		t.Fatal(err)
	}
	return all
}

// apart returns the distance of two times within a period.
func apart(a, b time.Time, period time.Duration) time.Duration {
	d := a.Sub(b).Abs() % period
	return min(d, period-d)
}

// inStep returns the actions that come at about the same point of a period with all seeds.
func inStep(t *testing.T, script string, period time.Duration) []string {
	t.Helper()
	first, fixed := actions(t, script, 1), map[int]string{}
	for i, a := range first {
		fixed[i] = a.what
	}
	for seed := uint64(2); seed <= 16 && len(fixed) > 0; seed++ {
		other := actions(t, script, seed)
		maps.DeleteFunc(fixed, func(i int, _ string) bool { return apart(first[i].at, other[i].at, period) > period/5 })
	}
	return slices.Compact(slices.Sorted(maps.Values(fixed)))
}

func TestNoShippedScriptActsInStepWithTheRounds(t *testing.T) {
	needs.Seconds(t)
	names, texts, err := scenario.Shipped()
	if err != nil {
		t.Fatal(err)
	}
	for i, name := range names {
		if name == "early-deaths" || name == "two-nodes" { // these test deaths at the moment of joining
			continue
		}
		script := strings.NewReplacer("repeat 50", "repeat 2", "repeat 10", "repeat 1").Replace(texts[i])
		begins := []string{"joined"}
		if strings.Contains(script, "await $BEGIN") {
			begins = append(begins, "settled")
		}
		for _, begin := range begins {
			if fixed := inStep(t, strings.ReplaceAll(script, "$BEGIN", begin), 3*time.Second); len(fixed) > 0 {
				t.Errorf("%s, BEGIN=%s: in step with the rounds: %s", name, begin, strings.Join(fixed, ", "))
			}
		}
	}
}

func TestSleepRandom(t *testing.T) {
	const round, cycle = 3 * time.Second, 9 * time.Second
	for before, limit := range map[string]time.Duration{
		"await settled; cut node1 node2":                cycle,
		"await joined; cut node1 node2":                 round,
		"await settled; restart node3; cut node1 node2": round,
	} {
		script := strings.ReplaceAll("cluster 6 brr; "+before+"; sleep random; heal; sleep random; heal\n", "; ", "\n")
		var waits []time.Duration
		for seed := range uint64(8) {
			all := actions(t, script, 1+seed)
			for i := len(all) - 2; i < len(all); i++ {
				waits = append(waits, all[i].at.Sub(all[i-1].at))
			}
		}
		if low, high := slices.Min(waits), slices.Max(waits); low == 0 || low > limit/3 || high < limit*2/3 || high > limit {
			t.Errorf("%s: waits of %v, want them spread over %v", before, waits, limit)
		}
	}
	killed := func(wait string) time.Time {
		return actions(t, "cluster 6 brr\nawait settled\n"+wait+"kill node3\n", 1)[0].at
	}
	if with, without := killed("sleep random\n"), killed(""); !with.Equal(without) {
		t.Errorf("the kill is %v later, want no second wait after await settled", with.Sub(without))
	}
}
