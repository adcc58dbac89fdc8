package sweep

import (
	"io"
	"math"
	"slices"
	"strings"
	"testing"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/internal/testfile"
)

// runShipped measures a built-in script in a new working directory, and returns what it has printed.
func runShipped(t *testing.T, name, flags string, vary ...string) string {
	t.Helper()
	t.Chdir(t.TempDir())
	var out strings.Builder
	if err := Run(t.Context(), &out, settings.From(strings.Fields(flags)), name, vary, nil, ""); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
	return out.String()
}

func TestOneMoreNodeChangesLittle(t *testing.T) {
	out := runShipped(t, "single", "--protocol=scrr --repeat=1", "nodes=32,33")
	times := column(t, "measure-single.csv", "results_txt_s_mean")
	if math.Abs(number(t, times[0])-number(t, times[1])) > 3 || !strings.Contains(out, "steady state") {
		t.Errorf("32 and 33 nodes take %q s, want about the same, in the steady state\n%s", times, out)
	}
}

func TestTFailHasNoPartInAReturn(t *testing.T) {
	runShipped(t, "revive", "--protocol=brr --repeat=3", "fail=9s,10s,11s")
	times := column(t, "measure-revive.csv", "results_txt_s_mean")
	for _, other := range times[1:] {
		if math.Abs(number(t, other)-number(t, times[0])) > 0.1 {
			t.Fatalf("a return takes %q s, want the same time for each T_fail", times)
		}
	}
}

// TestColumnsHaveTheCountsOfResultsTxt runs a script whose result has one false failure.
func TestColumnsHaveTheCountsOfResultsTxt(t *testing.T) {
	t.Chdir(t.TempDir())
	text := simtest.Shipped(t, "pause.txt")
	s, err := New([]string{"--protocol=brr", "--repeat=2"}, "pause.txt", []byte(text), nil)
	if err == nil {
		err = s.task(t.Context(), terminal.On(io.Discard))
	}
	if err != nil {
		t.Fatal(err)
	}
	const means, runs = "measure-pause.csv", "measure-pause-runs.csv"
	sum := 0.0
	for i, cell := range column(t, runs, "results_txt_messages") {
		want := s.Points[0].Outcomes[i].Cases[0].Messages
		if sum += float64(want); number(t, cell) != float64(want) || want == 0 {
			t.Errorf("run %d: %s messages, want %d", i, cell, want)
		}
	}
	if got := column(t, means, "results_txt_messages_mean"); number(t, got[0]) != sum/2 {
		t.Errorf("mean of the messages %s, want %g", got, sum/2)
	}
	each, mean := column(t, runs, "results_txt_false_failures"), column(t, means, "results_txt_false_failures_mean")
	if !slices.Equal(each, []string{"1", "1"}) || mean[0] != "1" {
		t.Errorf("false failures %q, mean %q; want 1", each, mean)
	}
}

func TestAllCases(t *testing.T) {
	out := runShipped(t, "all", "--repeat=1", "nodes=4,5", "protocol=rr,brr")
	var want []string
	for _, name := range []string{"single", "simultaneous", "revive"} {
		want = append(want, name, name, name, name)
	}
	for _, file := range []string{"measure-all.csv", "measure-all-runs.csv"} {
		if got := column(t, file, "case"); !slices.Equal(got, want) {
			t.Errorf("%s has the cases %q, want %q", file, got, want)
		}
	}
	if strings.Count(out, "passed") != 1 || strings.Count(out, "1 of 1\n") != len(want) {
		t.Errorf("want one table with %d rows:\n%s", len(want), out)
	}
	together := column(t, "measure-all.csv", "results_txt_s_mean")[8:]
	runShipped(t, "revive", "--repeat=1", "nodes=4,5", "protocol=rr,brr")
	if alone := column(t, "measure-revive.csv", "results_txt_s_mean"); !slices.Equal(together, alone) {
		t.Errorf("revive takes %q s among all cases, and %q s alone", together, alone)
	}
}

func TestAllCasesRunEachProtocolUnlessOneIsChosen(t *testing.T) {
	all := strings.Join(protocol.Names(), " ")
	for flags, want := range map[string]string{
		"": all, "--detector=phi": strings.Replace(all, "scrr ", "", 1), "--protocol=swim": "swim",
	} {
		t.Chdir(t.TempDir())
		s, err := newNamedSweep(t.Context(), io.Discard, input(flags), "all", []string{"nodes=4"})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, p := range s.Points[:len(s.Points)/3] {
			got = append(got, p.options.Protocol)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q: %q, want %s", flags, got, want)
		}
	}
}

func TestAFileNamedAllIsAScript(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "all", oneDeath)
	if s, err := newNamedSweep(t.Context(), io.Discard, input(""), "all", nil); err != nil || len(s.Points) != 1 {
		t.Errorf("%v, want the one row of the file", err)
	}
}
