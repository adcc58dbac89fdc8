package settings

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/mage"
)

func TestDefaults(t *testing.T) {
	v, err := From(nil).Plan("demo")
	if err != nil {
		t.Fatal(err)
	}
	if v.Choice.Protocol.Name != "scrr" || v.Nodes != 8 || v.Speed != 1 || v.Backend != "" || v.Seed != 0 ||
		v.Runs != "runs" || v.Loss != 0 {
		t.Errorf("%+v", v)
	}
	if v.Choice.Timing != protocol.DefaultTiming() || v.FirstSeed != 1 || v.LastSeed != 10_000 || v.Repeat != 10 ||
		v.Given("NODES") {
		t.Errorf("%+v", v)
	}
	real, err := From(nil).Plan("figures:real")
	if err != nil || real.Repeat != 1 || real.Backend != "local" || real.Seed != 1 ||
		!reflect.DeepEqual(real.Sizes, []int{8, 16, 32}) {
		t.Errorf("figures:real: %+v, %v", real, err)
	}
}

func TestSet(t *testing.T) {
	v, err := From([]string{
		"PROTOCOL=BRR", "NODES=16", "SPEED=2.5", "BACKEND=sim", "FRESHNESS=emission", "SEED=7", "RUNS=/tmp/x",
		"SIZES=64, 8,8", "DETECTOR=phi", "PHI_THRESHOLD=3",
		"LOSS=10%", "SERVERS_LOSS=0.2", "GOSSIP=2s", "IMAGE=", "PATH=/bin",
	}).With("NODES", "32").Plan("advise")
	if err != nil {
		t.Fatal(err)
	}
	if v.Choice.Protocol.Name != "brr" || v.Nodes != 32 || v.Speed != 2.5 || v.Backend != "sim" ||
		v.Freshness != protocol.Emission || v.Seed != 7 || v.Choice.Detector.String() != "phi 3" {
		t.Errorf("%+v", v)
	}
	if v.FirstSeed != 7 || v.LastSeed != 7 || v.Runs != "/tmp/x" || !reflect.DeepEqual(v.Sizes, []int{8, 64}) ||
		v.Loss != 0.1 {
		t.Errorf("%+v", v)
	}
	if v.ServersLoss != 0.2 || v.Choice.Timing.Gossip != 2*time.Second || !v.Given("NODES") || v.Given("IMAGE") {
		t.Errorf("%+v", v)
	}
}

func TestFractionsAsPercentages(t *testing.T) {
	if v, _ := valuesWithNotes(t, "compare", "SLOW=10% LOSS=20%"); v.Slow != 0.1 || v.Loss != 0.2 {
		t.Errorf("slow %g and loss %g, want 0.1 and 0.2", v.Slow, v.Loss)
	}
}

func TestSpell(t *testing.T) {
	t.Setenv(mage.Mage, "")
	if got := (Values{}).Spell("NODE=x, $NODE, OWN-NODE.md"); got != "--node x, $NODE, OWN-NODE.md" {
		t.Error(got)
	}
}

// An argument replaces a flag, and a flag a variable. A value that is replaced need not be valid.
func TestPrecedence(t *testing.T) {
	v, err := From([]string{"--nodes=16", "NODES=x", "--fail=8s,9s", "FAIL=7s"}).With("FAIL", "9s").Plan("compare")
	if err != nil || v.Nodes != 16 || v.Choice.Timing.Fail != 9*time.Second {
		t.Errorf("%d nodes, T_fail %v, %v; want 16 and 9s", v.Nodes, v.Choice.Timing.Fail, err)
	}
}

// TestNames checks the names of settings that the compiler cannot check.
func TestNames(t *testing.T) {
	names := slices.Concat(restricted, common)
	for _, name := range targets.Names() {
		target := targetNamed(name)
		if _, err := From(nil).Plan(name); err != nil {
			t.Errorf("the defaults of %s: %v", name, err)
		}
		names = append(names, strings.Fields(target.Flags+" "+target.Variables+" "+target.Defaults)...)
	}
	names = slices.AppendSeq(names, maps.Keys(descriptions))
	for target, flags := range ownHelp {
		for name := range flags {
			if !targetNamed(target).hasFlag(name) {
				t.Errorf("%s has no flag for %s", target, name)
			}
		}
	}
	for _, pair := range names {
		name, _, _ := strings.Cut(pair, "=")
		if !slices.ContainsFunc(allSettings(), func(s setting) bool { return s.variable() == name }) {
			t.Errorf("%s is not a setting", name)
		}
	}
}

// TestLimits gives each setting with a range its lowest and its highest value.
func TestLimits(t *testing.T) {
	for _, s := range allSettings() {
		for text := range strings.FieldsSeq(s.Tag.Get("range")) {
			if !slices.Contains([]string{"to", "or", "more"}, text) && !s.read(new(allFields), text) {
				t.Errorf("%s=%s is refused", s.variable(), text)
			}
		}
	}
	if got := settingNamed("PHI_THRESHOLD").usual(); got != fmt.Sprint(detector.DefaultThreshold) {
		t.Errorf("the help gives the threshold %s, want %v", got, detector.DefaultThreshold)
	}
}

func TestSwim(t *testing.T) {
	for _, target := range []string{"demo", "lab", "compare", "gossiprpc advise"} {
		if v, err := From([]string{"PROTOCOL=swim", "MONITOR=off"}).Plan(target); err != nil || v.Choice.Protocol.Name != "swim" {
			t.Errorf("%s: %s, %v", target, v.Choice.Protocol.Name, err)
		}
	}
	for target, with := range map[string]string{
		"advise": "NODES=8", "scenario:single": "AGREE=on", "scenario:revive": "DETECTOR=phi",
		"scenario:run": "NODE=./mine",
	} {
		var wrong WrongUse
		_, err := From([]string{"PROTOCOL=swim", with}).Plan(target)
		if !errors.As(err, &wrong) || !strings.HasPrefix(err.Error(), "PROTOCOL=swim: ") ||
			!strings.Contains(err.Error(), "want one of random, rr, ") {
			t.Errorf("%s %s: %v", target, with, err)
		}
	}
}

// An empty variable, as Compose and make write it, counts as not set.
func TestEmpty(t *testing.T) {
	want, err := From(nil).Plan("demo")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range allSettings() {
		got, err := From([]string{s.variable() + "="}).Plan("demo")
		got.cluster = want.cluster // a pointer to values that follow from the others
		if err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s=: %v, or other values than the defaults", s.variable(), err)
		}
	}
}

func TestWrong(t *testing.T) {
	for pair, want := range map[string]string{
		"PROTOCOL=x": "PROTOCOL=x: want a protocol: random, rr, scrr, brr", "NODES=3": "4 to 10000",
		"NODES=many": "NODES=many",
		"SPEED=0":    "0.01 to 100", "SPEED=NaN": "SPEED=NaN", "SPEED=101": "SPEED=101", "SEED=0": "1 or more",
		"SEED=-1":   "SEED=-1",
		"SEEDS=9-3": "FROM 9 is greater than TO 3, want FROM-TO", "SEEDS=3": "SEEDS=3: want FROM-TO",
		"BACKEND=moon":     "compose, docker, kubernetes, local, sim, ssh or swarm",
		"FRESHNESS=x":      "arrival or emission",
		"DETECTOR=phy":     "timeout or phi",
		"PHI_THRESHOLD=30": "0.5 to 16, with DETECTOR=phi",
		"REPEAT=0":         "1 to 1000", "SIZES=8,2": "SIZES=8,2", "CASES=4": "test cases, 1 to 3",
		"LOSS=10": "0 to 0.9", "LOSS=NaN": "LOSS=NaN", "CALM=999ms": "a duration, 1s or more", "BEGIN=now": "want joined or settled",
		"LIVE_PAGE=true": "want on or off", "NODES=0x10": "NODES=0x10",
		"MUTANTS=(": "a regular expression",
		"GOSSIP=3":  "a duration", "FAIL=2s": "do not go together",
	} {
		_, err := From([]string{pair}).Plan("demo")
		refused(t, pair, err, want)
	}
	for pair, want := range map[string]string{
		"NODE=8": "NODES is the number of nodes", "NODE=x {prot}": "unknown slot {prot}",
		"MIX=some": "all, half or a number",
	} {
		_, err := From([]string{pair}).Plan("demo")
		refused(t, pair, err, want)
	}
	_, err := From([]string{"SEED=7", "SEEDS=3-9"}).Plan("chaos")
	refused(t, "both", err, "SEED=7 and SEEDS=3-9")
	_, err = From(nil).With("PROTOCOL", "").Plan("scenario:single")
	refused(t, "empty argument", err, `PROTOCOL="": want a protocol`)
}

func refused(t *testing.T, what string, err error, want string) {
	t.Helper()
	var code interface{ ExitStatus() int }
	if err == nil || !strings.Contains(err.Error(), want) || !errors.As(err, &code) || code.ExitStatus() != 2 {
		t.Errorf("%s: %v, want %q and exit code 2", what, err, want)
	}
}

func TestMisspelt(t *testing.T) {
	for name, known := range map[string]string{
		"SPED": "SPEED", "PROTCOL": "PROTOCOL", "NODS": "NODES", "PSEED": "SPEED", "BACKND": "BACKEND",
		"FRESHNES": "FRESHNESS",
		"SEDE":     "SEED", "SERVER_LOS": "SERVERS_LOSS", "SIZE": "SIZES", "PROTOKOLL": "PROTOCOL",
		"PYTHON_MODE": "PYTHON_NODES",
	} {
		for _, target := range targets.Names() {
			_, notes := valuesWithNotes(t, target, "HOME=/root "+name+"=secret")
			if !strings.Contains(notes, name+" is not a setting, did you mean "+known+"?") || strings.Contains(notes, "secret") {
				t.Errorf("%s with %s: the notes are %q", target, name, notes)
			}
		}
	}
	for _, name := range []string{
		"PATH", "HOME", "SHELL", "TERM", "MAIL", "LESS", "LANG", "USER", "PWD", "PAGER", "EDITOR", "CI", "GOOS",
		"GOROOT", "GOFLAGS",
		"MODE", "CODE", "MAX", "CONTENT", "AGREED", "MONITORS", "HOST", "LINES", "COLUMNS", "", "GOSSIP_FAIL", "speed",
	} {
		if known := meant(name); known != "" {
			t.Errorf("%s is taken for %s", name, known)
		}
	}
}

func TestProfileInAnyLetterCase(t *testing.T) {
	want, _ := valuesWithNotes(t, "scenario:single", "PROFILE=lan")
	if got, notes := valuesWithNotes(t, "scenario:single", "PROFILE=LAN"); got.Intervals != want.Intervals || notes != "" {
		t.Errorf("%v with the notes %q, want %v", got.Intervals, notes, want.Intervals)
	}
}

// TestVariableOfAnotherProgram checks that scenarios ignore the name of a display in MONITOR.
func TestVariableOfAnotherProgram(t *testing.T) {
	if _, err := From([]string{"MONITOR=HDMI-1"}).Plan("scenario:single"); err != nil {
		t.Error(err)
	}
	_, err := From([]string{"MONITOR=HDMI-1"}).Plan("demo")
	refused(t, "MONITOR", err, "MONITOR=HDMI-1: want on or off")
}

// The table must fit a terminal with 80 columns.
func TestTable(t *testing.T) {
	t.Setenv("COLUMNS", "80")
	var out strings.Builder
	List(terminal.On(&out))
	for line := range strings.Lines(out.String()) {
		if len(line) > 81 {
			t.Errorf("too long: %s", line)
		}
	}
	for _, s := range allSettings() {
		if !regexp.MustCompile(`^[A-Z].*\.$`).MatchString(descriptions[s.variable()]) {
			t.Errorf("%s: want a sentence in descriptions.go", s.variable())
		}
		if s.usual() == "" {
			t.Errorf("%s: nothing is said about its default", s.variable())
		}
		if n := strings.Count(out.String(), "\n"+s.variable()+"  "); n != 1 {
			t.Errorf("%s is in %d groups, want 1", s.variable(), n)
		}
	}
}
