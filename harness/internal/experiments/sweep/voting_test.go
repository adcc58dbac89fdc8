package sweep

import (
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// hang is the rest of a script that measures Stall.
const hang = "\nawait joined\npause node4\nawait dead node4\n"

func TestEachWayToSetAVotingSettingGivesTheSameRun(t *testing.T) {
	needs.Seconds(t)
	for option, want := range map[string]string{
		"stall=40s": "outage=40s stall=40s", "outage=9s": "outage=9s stall=9s", "quorum=3": "outage=6s quorum=3 stall=6s",
	} {
		var times []string
		for _, way := range []struct{ cluster, flag, vary string }{
			{cluster: "library " + option},
			{cluster: "library:" + option},
			{cluster: "$PROTOCOL", flag: "--protocol=library:" + option},
			{cluster: "library", flag: "--" + option},
			{cluster: "library", vary: option},
			{cluster: "library:" + strings.NewReplacer("40s", "7s", "9s", "7s", "3", "2").Replace(option), vary: option},
		} {
			out, err := run(t, "cluster 4 "+way.cluster+hang, "--repeat=1 "+way.flag, strings.Fields(way.vary)...)
			if err != nil {
				t.Fatalf("%+v: %v\n%s", way, err, out)
			}
			if got := column(t, "measure-mine.csv", "cluster")[0]; !strings.HasSuffix(got, want) {
				t.Errorf("%+v: the cluster is %s, want %s", way, got, want)
			}
			times = append(times, column(t, "measure-mine.csv", "verdict_s_mean")[0])
		}
		if len(slices.Compact(times)) != 1 {
			t.Errorf("%s: the detection times are %q, want the same", option, times)
		}
	}
}

// A run fails if the verdict comes after "bound", so the test also checks that the bound follows Stall.
func TestAHungProcessIsDetectedAfterStall(t *testing.T) {
	for _, cluster := range []string{"library", "brr monitor=off"} {
		out, err := run(t, "cluster 4 "+cluster+hang, "--repeat=1", "stall=12s,100s")
		if err != nil {
			t.Fatalf("%s: %v\n%s", cluster, err, out)
		}
		for i, stall := range []float64{12, 100} {
			if got := number(t, column(t, "measure-mine.csv", "verdict_s_mean")[i]); got < stall || got > stall+20 {
				t.Errorf("%s: detected after %g s with a Stall of %g s", cluster, got, stall)
			}
		}
	}
}

func TestCaptionsHaveTheTimeoutsThatRan(t *testing.T) {
	out, err := run(t, "cluster 4 library:speed=2 fail=4s quorum=2"+hang, "--repeat=1")
	if want := "timeout Outage 12 s, timeout Stall 12 s, quorum 2"; err != nil ||
		!strings.Contains(strings.Join(strings.Fields(out), " "), want) {
		t.Errorf("%v, want %q in\n%s", err, want, out)
	}
}

func TestWrongVotingSettingsAreRefused(t *testing.T) {
	for _, c := range []struct{ cluster, vary, want string }{
		{"brr stall=20s", "", "these nodes do not vote"},
		{"swim:quorum=3", "", "these nodes do not vote"},
		{"brr", "outage=20s,30s", "these nodes do not vote"},
		{"library", "stall=1s,6s", "stall 1s: want at least the fail interval 2s"},
		{"library stall=4s outage=5s", "", "outage 5s: want the fail interval 2s to the stall 4s"},
		{"library stall=0s", "", "want a duration from T_fail to 24h"},
		{"library:quorum=many", "", "want a number of nodes"},
	} {
		_, err := run(t, "cluster 4 "+c.cluster+hang, "--repeat=1", strings.Fields(c.vary)...)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestAScriptKeepsItsOwnVariableStall(t *testing.T) {
	out, err := run(t, "cluster 4 brr\nawait joined\npause node4\nsleep $STALL\nresume node4\n", "--repeat=1", "stall=1s,2s")
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestAVariedVariableMayChooseTheJudges(t *testing.T) {
	if out, err := run(t, "cluster 4 brr monitor=$M\nawait joined\n", "--repeat=1", "m=on,off"); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
