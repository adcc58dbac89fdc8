package course

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gossiprpc/docs/tutorial"
	"gossiprpc/harness"
	"gossiprpc/internal/needs"
)

// reason is an explanation in a lesson, with the experiments that test it.
type reason struct {
	lesson string // the name of its file
	// says quotes the lesson. If the lesson is reworded, check that the experiments still test its explanation.
	says        string
	experiments []experiment
}

// experiment takes the stated cause away, makes it larger, or is the control for one that does.
type experiment struct {
	name   string
	script string // a semicolon stands for a new line
	column string // of gossiprpc measure
	// summary says which values of the runs must be in the range from least to most.
	summary     func(sorted []float64) []float64
	least, most float64
}

func each(v []float64) []float64    { return v }
func lowest(v []float64) []float64  { return v[:1] }
func highest(v []float64) []float64 { return v[len(v)-1:] }

// median returns the two middle values of an even number of runs.
func median(v []float64) []float64 { return v[(len(v)-1)/2 : len(v)/2+1] }

func mean(v []float64) []float64 {
	var sum float64
	for _, x := range v {
		sum += x
	}
	return []float64{sum / float64(len(v))}
}

const (
	verdictTime    = "verdict_s"
	firstSuspicion = "first_suspicion_s"
	lastSuspicion  = "last_suspicion_s"
	wrongVerdicts  = "false_verdicts"
	observersWrong = "wrong_suspicion_percent"

	death    = "; kill node6; await dead node6"
	nineDie  = "cluster 16 brr; await settled; kill node5..node13; await dead node5..node13 within 3*bound"
	halfDies = "; kill node5..node12; sleep 90s"
)

// lateMessages holds back the last round of node6's first life. The messages arrive 11 to 14 s after its second life
// has ended. The lines in before run first.
func lateMessages(before string) string {
	return "cluster 8 brr; await settled; sleep 27s; allow dead others; " + before +
		"; network peers delay 100% 47s; sleep 3s; kill node6; network peers delay 0% 0s; heal" +
		"; sleep 25s; restart node6; sleep 8s; kill node6; sleep 40s"
}

// deafMonitor cuts the monitor off for some time before a death, and for some time after it.
func deafMonitor(before, after string) string {
	return fmt.Sprintf("cluster 8 brr; await settled; partition monitor; sleep %s; kill node6; sleep %s; heal"+
		"; await dead node6 within 2*bound", before, after)
}

// settledDeath kills a node of a settled cluster, after a calm.
func settledDeath(cluster string) string {
	return "cluster " + cluster + "; await settled; calm 30s" + death
}

var reasons = []reason{
	{"05-many-agree", "node6 calls somebody in each round, and one observer with news of it is enough", []experiment{
		{
			"T_fail is hardly more than a round",
			"cluster 8 classic fail=4s monitor=on; sleep 45s; allow dead others; cut node6 monitor; calm 60s",
			wrongVerdicts, each, 0, 0,
		},
		{
			"the calls of node6 reach nobody",
			"cluster 8 classic monitor=on; sleep 45s; allow dead others; cut node6 monitor; cut node6 others; calm 60s",
			wrongVerdicts, each, 1, 1,
		},
	}},
	{"06-many-die", "so it usually waits much longer", []experiment{
		{"9 of 16 die: most runs wait", nineDie, verdictTime, median, 55, 75},
		{"9 of 16 die: some runs do not", nineDie, verdictTime, lowest, 16, 25},
	}},
	{"08-back-from-the-dead", "keep a second-hand heartbeat of the old life from counting as news", []experiment{
		{"only second-hand heartbeats are late", lateMessages("cut node6 others"), verdictTime, each, 13, 19},
		{"a message of node6 itself is late too", lateMessages(""), verdictTime, each, 21, 25},
	}},
	// Phi 2 stands for one error in 100 gaps. Phi's least deviation is a ninth of T_fail, so it matters less at 4 s.
	{"10-learn", "assumes that gaps follow a bell curve, and these do not. So its threshold does not say", []experiment{
		{"phi 2 never errs", "cluster 8 rr detector=phi; await joined; sleep 6m; calm 3m", observersWrong, each, 0, 0},
		{
			"nor with a lower least deviation", "cluster 8 rr detector=phi fail=4s; await joined; sleep 6m; calm 3m",
			observersWrong, each, 0, 0,
		},
	}},
	{"11-choose", "with a T_fail of 30 s, the first observer does so after about 7 s", []experiment{
		{"with the check", settledDeath("16 scrr fail=30s"), firstSuspicion, each, 5.5, 9.5},
		{"without it", settledDeath("16 rr fail=30s"), firstSuspicion, each, 27, 30},
	}},
	{"11-choose", "Only a call from the suspect itself ends a suspicion. So `scrr` seems faster with more nodes", []experiment{
		{"8 nodes", settledDeath("8 scrr"), verdictTime, mean, 13, 17},
		{"8 nodes: few suspect it before", settledDeath("8 scrr"), observersWrong, each, 15, 30},
		{"24 nodes", settledDeath("24 scrr"), verdictTime, mean, 9, 12},
		{"24 nodes: most suspect it before", settledDeath("24 scrr"), observersWrong, each, 75, 90},
		{"24 nodes, and any news ends a suspicion", settledDeath("24 rr"), verdictTime, mean, 25, 35},
	}},
	{"11-choose", "The longer T_fail prevents that up to about 32 nodes, and more nodes then make it slower", []experiment{
		{"8 nodes, longer T_fail", settledDeath("8 scrr fail=30s"), verdictTime, mean, 29, 31},
		{"16 nodes, longer T_fail", settledDeath("16 scrr fail=30s"), verdictTime, mean, 36, 45},
	}},
	{"02-predict", "With 8, 16 or 32 nodes it takes at most T_fail + log2 n rounds", []experiment{
		{"8 nodes", "cluster 8 brr; await settled" + death, verdictTime, each, 10, 19},
		{"16 nodes", "cluster 16 brr; await settled" + death, verdictTime, each, 10, 22},
		{"32 nodes", "cluster 32 brr; await settled" + death, verdictTime, each, 10, 25},
		{"13 nodes take longer", "cluster 13 brr; await settled" + death, verdictTime, highest, 22.1, 25},
	}},
	{"02-predict", "most runs take 19 to 22 s", []experiment{
		{"16 nodes", "cluster 16 brr; await settled" + death, verdictTime, median, 19, 22},
	}},
	{"04-random-death", "all observers suspect node6 at most T_fail after its death", []experiment{
		{"no news is relayed", "cluster 16 random; sleep 60s" + death, lastSuspicion, each, 7, 10},
		{
			"news is relayed", "cluster 16 classic monitor=on; sleep 60s" + death + " within 3*bound",
			lastSuspicion, each, 10.1, 45,
		},
	}},
	{"04-random-death", "The monitor also needs T_fail since the last heartbeat that it got itself", []experiment{
		{"its timer runs", "cluster 16 random; sleep 60s" + death, verdictTime, each, 9, 10},
		{
			"its timer starts 15 s sooner", "cluster 16 random; sleep 45s; cut node6 monitor; sleep 15s" + death,
			verdictTime, median, 7, 8.9,
		},
	}},
	{"05-shorter-silence", "each second less of T_fail saves at most about a second", []experiment{
		{"T_fail 15 s", "cluster 16 rr fail=15s; await settled; calm 40s" + death, verdictTime, mean, 30, 31},
		{"T_fail 10 s", "cluster 16 rr fail=10s; await settled; calm 40s" + death, verdictTime, mean, 25, 26},
		{"T_fail 7 s", "cluster 16 rr fail=7s; await settled; calm 40s" + death, verdictTime, mean, 22.3, 23.3},
		{"T_fail 4 s", "cluster 16 rr fail=4s; await settled; calm 40s" + death, verdictTime, mean, 20, 21},
	}},
	{"06-half-the-ring", "the monitor still hears the heartbeats of the living", []experiment{
		{
			"no gossip", "cluster 16 rr; await settled; allow dead others; loss 100%" + halfDies,
			wrongVerdicts, each, 0, 0,
		},
		{
			"gossip, but no heartbeats of node1",
			"cluster 16 rr; await settled; allow dead others; cut node1 monitor" + halfDies,
			wrongVerdicts, each, 0, 0,
		},
		{
			"no gossip, and no heartbeats of node1",
			"cluster 16 rr; await settled; allow dead others; loss 100%; cut node1 monitor" + halfDies,
			wrongVerdicts, each, 1, 1,
		},
	}},
	{"07-deaf-monitor", "Each second of deafness after the death delays the verdict by a second", []experiment{
		{"30 s before, 5 s after", deafMonitor("30s", "5s"), verdictTime, each, 31, 33},
		{"60 s before, 5 s after", deafMonitor("60s", "5s"), verdictTime, each, 31, 33},
		{"30 s before, 35 s after", deafMonitor("30s", "35s"), verdictTime, each, 61, 63},
	}},
	{"08-emission", "so here the death is found T_fail after the last heartbeat", []experiment{
		{"8 nodes", "cluster 8 rr freshness=emission; await settled" + death, verdictTime, each, 9, 10},
		{
			"16 nodes take longer", "cluster 16 rr freshness=emission; await settled" + death,
			verdictTime, highest, 11, 17,
		},
	}},
	{"09-loss", "Loss on the way to the monitor could delay verdicts", []experiment{
		{"loss between nodes", "cluster 8 random; await settled; loss 20%; calm 30s" + death, verdictTime, each, 9, 10},
		{
			"and on the way to the monitor",
			"cluster 8 random; await settled; loss 20%; network servers lose 20%; calm 30s" + death + " within 3*bound",
			verdictTime, mean, 11, 20,
		},
	}},
	{"11-no-common-clock", "causes none of the false suspicions here. They all come from T_fail", []experiment{
		{
			"longer T_fail, common rounds", "cluster 8 scrr align=true fail=13s; await settled; calm 100s",
			observersWrong, each, 0, 0,
		},
		{
			"longer T_fail, no common rounds", "cluster 8 scrr align=false fail=13s; await settled; calm 100s",
			observersWrong, each, 0, 0,
		},
	}},
}

// TestReasons runs the experiments on the lessons' explanations. A lesson's claims check only its own variants, which
// can agree with a wrong explanation.
func TestReasons(t *testing.T) {
	needs.Seconds(t)
	lessons, err := tutorial.Lessons()
	must(t, err)
	texts := map[string]string{}
	for _, l := range lessons {
		texts[l.Name] = strings.Join(strings.Fields(l.Reason+" "+l.More), " ")
	}
	for _, r := range reasons {
		if !strings.Contains(texts[r.lesson], r.says) {
			t.Errorf("lesson %s does not say %q: change its experiments with its text", r.lesson, r.says)
		}
		for _, e := range r.experiments {
			t.Run(r.lesson+"/"+e.name, func(t *testing.T) {
				t.Parallel()
				values := e.run(t)
				got := e.summary(values)
				if slices.Min(got) < e.least || slices.Max(got) > e.most {
					t.Errorf("%s: %.2f, but %q needs %g to %g; all runs: %.2f",
						e.column, got, r.says, e.least, e.most, values)
				}
			})
		}
	}
}

// run returns the experiment's value for each seed, sorted.
func (e experiment) run(t *testing.T) (values []float64) {
	t.Helper()
	for i, out := range simulate(t, "experiment.txt", strings.ReplaceAll(e.script, ";", "\n")+"\n") {
		value, measured := out.Measures[e.column]
		if !measured || out.Verdict != harness.Pass && out.Verdict != harness.Ran {
			t.Fatalf("seed %d: %s %q; %s is measured: %t", i+1, out.Verdict, out.Reasons, e.column, measured)
		}
		values = append(values, value)
	}
	slices.Sort(values)
	return values
}
