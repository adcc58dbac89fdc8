package sweep

import (
	"io"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands/settings"
)

func TestTheUserNamesThePlot(t *testing.T) {
	t.Chdir(t.TempDir())
	in := settings.From([]string{"--repeat=1", "--nodes=4"})
	if err := Run(t.Context(), io.Discard, in, "single", nil, nil, "Pauses of 2 s"); err != nil {
		t.Fatal(err)
	}
	if plot := readPlot(t, "measure-single"); !strings.Contains(plot, "Pauses of 2 s") {
		t.Error("the plot lacks its title")
	}
}

func TestOnlyShownMetricsAreExplainedAndOnlyInDetail(t *testing.T) {
	const time, spare = "from the fault until the judge", "until all nodes suspect it"
	for _, c := range []struct {
		columns, flags string
		time, spare    bool
	}{{"1000", "", false, false}, {"1000", "--details=on", true, true}, {"80", "--details=on", true, false}} {
		t.Setenv("COLUMNS", c.columns)
		out, err := run(t, oneDeath, "--repeat=1 "+c.flags)
		out = strings.Join(strings.Fields(out), " ")
		if err != nil || strings.Contains(out, time) != c.time || strings.Contains(out, spare) != c.spare ||
			strings.Contains(out, "EXPERIMENTS.md") == c.time {
			t.Errorf("%+v: %v\n%s", c, err, out)
		}
	}
}
