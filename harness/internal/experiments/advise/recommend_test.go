package advise

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/internal/needs"
)

func TestRead(t *testing.T) {
	for given, want := range map[string]string{
		"--nodes=0":                   "--nodes=0: want a number of nodes",
		"--nodes=600":                 "advise takes 512 at most",
		"--nodes=200 --monitor=off":   "without a monitor advise takes 128 at most",
		"--loss=1.2":                  "--loss=1.2: want a fraction of messages, 0 to 0.9",
		"--within=10ms":               "--within=10ms: want a duration, 1s to 1h",
		"--within=1s --delay=600ms":   "detection within 1s is too soon if each message takes 600ms: want 1.2s or more",
		"--false-alarms=0":            "--false-alarms=0: want a number, 0.01 to 1000",
		"--pause=0s":                  "--pause=0s: want a duration, 10ms to 1h",
		"--racks=1":                   "--racks=1: want a number of racks, 2 to 512",
		"--racks=9":                   "there are only 8 nodes, want 2 to 8 racks",
		"--bytes=-5":                  "--bytes=-5: want a number, 10 or more",
		"--monitor=maybe":             "--monitor=maybe: want on or off",
		"--effort=NaN":                "--effort=NaN: want a number",
		"--nodes=32 --within=forever": "--within=forever: want a duration",
	} {
		err := settings.From(strings.Fields(given)).Run(t.Context(), io.Discard, Target, Answer)
		if err == nil || !strings.Contains(err.Error(), want) || !errors.As(err, new(settings.WrongUse)) {
			t.Errorf("%s: %v, want %s", given, err, want)
		}
	}
}

// TestKinds checks which candidates the rules call the fastest.
func TestKinds(t *testing.T) {
	for _, nodes := range []int{8, 32, 128} {
		if first := kinds(nodes, false)[0]; first.Protocol.Name != "random" || first.Detector.Rule != "" {
			t.Errorf("%d nodes with a monitor: first %v, want random", nodes, first)
		}
		alone := kinds(nodes, true)
		if alone[0].String() != "brr without a monitor (the nodes decide by themselves)" || alone[1].Protocol.Name != "brr" {
			t.Errorf("%d nodes without a monitor: first %v and %v, want brr", nodes, alone[0], alone[1])
		}
		for _, c := range append(alone, kinds(nodes, false)...) {
			if err := c.Validate(); err != nil {
				t.Errorf("%v: %v", c, err)
			}
		}
	}
}

// TestIntervals checks that no intervals are recommended that a slow network does not allow.
func TestIntervals(t *testing.T) {
	for _, delay := range []time.Duration{0, 20 * time.Millisecond, time.Second} {
		for _, fail := range []time.Duration{time.Millisecond, 12345 * time.Millisecond, time.Hour} {
			c := kinds(8, true)[0].with(fail, 20./3, delay)
			least := shortest(delay)
			if err := c.Timing.Validate(); err != nil || c.Timing.Heartbeat < least.Heartbeat || c.Timing.Gossip < least.Gossip {
				t.Errorf("T_fail %v with a delay of %v: %v, %v", fail, delay, c.Timing, err)
			}
		}
	}
	if got := round(12345 * time.Millisecond); got != 12*time.Second {
		t.Errorf("12.345 s is %v in two digits", got)
	}
}

// TestPredict checks that each death is found, and that a monitor costs bytes.
func TestPredict(t *testing.T) {
	q := requirements{Nodes: 16, Loss: 0.05, Delay: time.Millisecond, seed: 3}
	all, err := newContest().predict(t.Context(), "", []*trial.Series{
		q.series(kinds(16, false)[0], q.Loss, 1, time.Minute), q.series(kinds(16, true)[0], q.Loss, 1, time.Minute),
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range all {
		if len(p.found) != 2 || p.missed > 0 || p.found[0] < time.Second || p.watched < time.Minute {
			t.Errorf("%v: found %v, missed %d, watched for %v", p.Candidate, p.found, p.missed, p.watched)
		}
	}
	if all[0].bytes < 2*all[1].bytes {
		t.Errorf("%.0f bytes a second with a monitor, %.0f without", all[0].bytes, all[1].bytes)
	}
}

// TestCompare checks the order of predictions.
func TestCompare(t *testing.T) {
	q := requirements{Within: 10 * time.Second, FalseAlarms: 1, Bytes: 1000}
	at := func(found time.Duration, bytes float64, alarms, hard int) prediction {
		return prediction{
			found: []time.Duration{found}, bytes: bytes, alarms: alarms, watched: time.Hour,
			hard: &prediction{alarms: hard, watched: time.Hour},
		}
	}
	order := []prediction{
		at(8*time.Second, 500, 0, 0),
		at(2*time.Second, 600, 0, 0),  // more bytes
		at(9*time.Second, 100, 0, 0),  // too little time for rare deaths
		at(2*time.Second, 100, 0, 1),  // alarms if more is lost
		at(11*time.Second, 100, 0, 0), // too late
		at(2*time.Second, 5000, 0, 0), // far too many bytes
		at(2*time.Second, 100, 1, 0),  // 168 alarms a week
		{missed: 1, watched: time.Hour},
	}
	for i := range order[1:] {
		if q.compare(order[i], order[i+1]) >= 0 {
			t.Errorf("%d is not better than %d", i, i+1)
		}
	}
}

// TestTexts checks that the answer claims no more than the simulation shows.
func TestTexts(t *testing.T) {
	q := requirements{
		Nodes: 8, Loss: 0.01,
		Within: time.Minute, FalseAlarms: 1, Bytes: 100,
	}
	p := prediction{
		Candidate: kinds(8, false)[0], found: []time.Duration{80 * time.Second}, bytes: 300, watched: 3 * time.Hour, wrong: 0.5,
		hard: &prediction{alarms: 2, watched: time.Hour},
	}
	text := q.sureness(p) + strings.Join(q.unmet(p), "; ") + q.compromise(p)
	for _, want := range []string{
		"No false failure in 3 hours proves only that there are fewer than 168 a week",
		"takes 3 weeks of simulated time", "10 % message loss, the number of false failures was 2 in 60 minutes",
		"peer for 50 % of the time", "detection takes up to 80 s, not 1m; a node sends 300 bytes a second, not 100",
		"To stay within 100 bytes a second, try --within 4m, or try --monitor off",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	q.Loss, q.alone = 0.07, []bool{false, true}
	if text := q.sureness(p); !strings.Contains(text, "with 14 % message loss") {
		t.Errorf("14 %% is not rounded in\n%s", text)
	}
	if text := q.compromise(p); strings.Contains(text, "--monitor off") {
		t.Errorf("clusters without a monitor were tried, but it says %q", text)
	}
	p.missed = 1
	if text := p.asAlternative(); !strings.Contains(text, "1 of 2 deaths were not detected") {
		t.Errorf("it does not say that a death was not found:\n%s", text)
	}
}

// TestStall checks that the answer names the interval that limits a stall.
func TestStall(t *testing.T) {
	for name, want := range map[string]string{
		"brr": "longer than T_fail, 4s,", "library": "(Config.Stall), 12s,",
		"swim": "suspicion, 5s,", "swim+2002": "suspicion, 5s,",
	} {
		spec, _ := catalog.ByName(name)
		p := prediction{Candidate: Candidate{catalog.DefaultParameters(spec), harness.NodesAlone}, alarms: 1, hard: &prediction{}}
		p.Timing.Fail = 4 * time.Second
		if text := (requirements{}).sureness(p); !strings.Contains(text, want) {
			t.Errorf("%s: no %q in\n%s", name, want, text)
		}
	}
}

// TestStallOfSwimGrowsWithTheCluster checks that SWIM's shortest suspicion is multiplied by log10 n above ten nodes.
func TestStallOfSwimGrowsWithTheCluster(t *testing.T) {
	spec, _ := catalog.ByName("swim")
	p := prediction{Candidate: Candidate{catalog.DefaultParameters(spec), harness.NodesAlone}, alarms: 1, hard: &prediction{}}
	for nodes, want := range map[int]string{4: "5s", 10: "5s", 32: "7.525s", 100: "10s"} {
		q := requirements{Nodes: nodes}
		if text := q.sureness(p); !strings.Contains(text, "shortest suspicion, "+want+",") {
			t.Errorf("%d nodes: want a shortest suspicion of %s in\n%s", nodes, want, text)
		}
	}
}

// TestPartial ends the work later and later, until a candidate has finished. The long simulations never do.
func TestPartial(t *testing.T) {
	needs.Seconds(t)
	for limit := time.Duration(0); limit < time.Minute; limit = 2*limit + 100*time.Millisecond {
		var out strings.Builder
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		err := settings.From([]string{"--nodes=4", "--monitor=on", "--effort=100"}).Run(ctx, &out, Target, Answer)
		cancel()
		text := out.String()
		if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(text, "\nPartial: ") ||
			strings.Contains(text, "Recommended") {
			t.Fatalf("after %v: %v\n%s", limit, err, text)
		}
		if strings.Contains(text, "random with a monitor") && strings.Contains(text, "on average") {
			return
		}
	}
	t.Error("no candidate was shown")
}
