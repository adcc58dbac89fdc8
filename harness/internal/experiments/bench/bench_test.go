package bench

import (
	"bytes"
	"context"
	"errors"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/internal/needs"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestAFigureBelowWhatIsWantedFails(t *testing.T) {
	figures := []speedRatio{
		{what: "read", peer: "Python", wanted: 25, ratios: []float64{30, 20, 26, 90, 25}, detail: "1 us, 26 us"},
		{what: "read", peer: "kolo", ratios: []float64{1, 2, 3, 4, 5}},
	}
	for _, c := range []struct {
		wanted, allocations float64
		result              string
		code                int
	}{{25, 0.5, "pass", 0}, {26, 1, "unknown", 2}, {30, 1, "unknown", 2}, {31, 1, "fail", 1}, {25, 1.5, "pass", 1}} {
		figures[0].wanted = c.wanted
		var out bytes.Buffer
		err := show(terminal.On(&out), figures, c.allocations)
		if errors.Is(err, ErrSlow) != (c.code == 1) || (err == nil) != (c.code == 0) ||
			err != nil && commands.ExitStatus(err) != c.code || !strings.Contains(out.String(), c.result) {
			t.Errorf("%+v: %v, after:\n%s", c, err, &out)
		}
		if !strings.Contains(out.String(), "20 to 90") {
			t.Errorf("the spread is missing:\n%s", out.String())
		}
	}
}

func TestANodeMustNotBeSlowerThanPythons(t *testing.T) {
	for bare, want := range map[float64]float64{0.5: 1, 1.2: 1, 1.5: 1.125, 2: 1.3} {
		if got := wantedOfNode(bare); got != want {
			t.Errorf("beside a baseline of %v a node must reach %v, want %v", bare, got, want)
		}
	}
}

// TestAllSidesWork makes a short measurement of everything. Each side must answer, and use
// processor time.
func TestAllSidesWork(t *testing.T) {
	needs.Minutes(t)
	needs.Processes(t)
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip(err)
	}
	folder := t.TempDir()
	if text, err := exec.CommandContext(t.Context(), "go", "build", "-o", folder+"/", "./server", "gossiprpc/monitor").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	told := map[string]int{}
	m := measurement{
		rounds: 3, slice: 200 * time.Millisecond, calm: 500 * time.Millisecond, speed: 10,
		tell: func(what string, round int) { told[what] = round },
	}
	codecs, err := m.codecs(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	served, err := m.served(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	monitor, err := m.monitor(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	nodes, err := m.nodes(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	const rest = "a node of 8 at rest"
	if len(nodes) != 3 || told[rest] != 3 {
		t.Errorf("%d figures of nodes, told %d", len(nodes), told[rest])
	}
	if want := wantedOfNode(nodes[1].median()); nodes[0].wanted != want {
		t.Errorf("a node must reach %v, want %v", nodes[0].wanted, want)
	}
	for i := range nodes {
		nodes[i].what = rest
	}
	delete(told, rest+": the clusters join")
	all := slices.Concat(codecs, served, []speedRatio{monitor}, nodes)
	if len(all) != 9 || len(told) != 5 {
		t.Errorf("%d figures of %v, want 9 of 5 kinds", len(all), told)
	}
	for _, f := range all {
		if len(f.ratios) != 3 || f.median() <= 0 || told[f.what] != 3 {
			t.Errorf("%s beside %s: %v, told %d", f.what, f.peer, f.ratios, told[f.what])
		}
	}
}

func TestARefusedCallIsAnError(t *testing.T) {
	failed := errors.New("refused")
	if err := calls(t.Context(), 10, func() error { return failed }); !errors.Is(err, failed) {
		t.Errorf("calls: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := calls(ctx, 10, func() error { return nil }); !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: %v", err)
	}
}

func TestWrongUse(t *testing.T) {
	err := settings.From([]string{"--speed=fast"}).Run(t.Context(), &bytes.Buffer{}, "bench", Run)
	if wrong := (settings.WrongUse{}); !errors.As(err, &wrong) {
		t.Errorf("a wrong setting: %v", err)
	}
}
