package interop

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/internal/testfile"
)

func valuesOf(t *testing.T, environ ...string) settings.Values {
	t.Helper()
	v, err := settings.From(environ).Plan("interop:mixed")
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// verdicts has the runs that do not pass, by names such as "half rr".
type verdicts map[string]harness.Verdict

// conclude returns the summary, the JUnit report and the exit code for all twenty runs.
func (others verdicts) conclude(t *testing.T, environ ...string) (summary, xml string, code int) {
	t.Helper()
	t.Setenv("COLUMNS", "")
	runs := t.TempDir()
	var reports []Report
	for _, mix := range Mixes() {
		for _, spec := range protocol.All() {
			name := mix.Name + " " + spec.Name
			r := Report{
				Mix: mix, Protocol: spec.Name, Verdict: harness.Pass, seed: 7,
				Folder: filepath.Join(runs, name), Cases: []Case{{Name: "kill node8", Verdict: harness.Pass}},
			}
			if verdict, ok := others[name]; ok {
				r.Verdict, r.Reasons = verdict, []string{"reason of " + name, "more on " + name}
			}
			reports = append(reports, r)
		}
	}
	var out strings.Builder
	v := valuesOf(t, environ...)
	v.Runs = runs
	if err := Peers("local").conclude(&out, v, reports, nil); err != nil {
		code = commands.ExitStatus(err)
	}
	return out.String(), testfile.Text(t, filepath.Join(runs, "junit.xml")), code
}

func TestExitCode(t *testing.T) {
	for _, c := range []struct {
		others verdicts
		code   int
		counts string
	}{
		{verdicts{}, 0, `failures="0" errors="0" skipped="0"`},
		{verdicts{"monitor rr": harness.Fail, "provider rr": harness.Fail}, 1, `failures="2" errors="0" skipped="0"`},
		{verdicts{"half rr": harness.Unknown}, 2, `failures="0" errors="1" skipped="0"`},
		{verdicts{"half rr": harness.Unknown, "node brr": harness.Fail}, 1, `failures="1" errors="1" skipped="0"`},
	} {
		if _, xml, code := c.others.conclude(t); code != c.code || !strings.Contains(xml, `tests="20" `+c.counts) {
			t.Errorf("%v: exit code %d, want %d and %s in\n%s", c.others, code, c.code, c.counts, xml)
		}
	}
}

func TestSummary(t *testing.T) {
	others := verdicts{"half rr": harness.Unknown, "monitor random": harness.Fail}
	short, _, _ := others.conclude(t, "SPEED=5", "TOGETHER=2")
	for _, want := range []string{
		`\nhalf .* +pass +unknown +pass +pass\n`, `\nmonitor .* +fail +pass +pass +pass\n`,
		`reason of half rr`,
		`\nmonitor random: fail\n  reason of monitor random\n  more on monitor random\n`,
		`repeat it: PROTOCOL=rr SEED=7 SPEED=5 go tool mage interop:mixed local\n`,
	} {
		if !regexp.MustCompile(want).MatchString(short) {
			t.Errorf("want %s in\n%s", want, short)
		}
	}
	long, _, _ := others.conclude(t, "DETAILS=on")
	if detail := "kill node8"; strings.Contains(short, detail) || !strings.Contains(long, detail) {
		t.Errorf("want %q only with DETAILS=on:\n%s\n%s", detail, short, long)
	}
}

func TestProtocolNarrowsTheRuns(t *testing.T) {
	for setting, want := range map[string]int{"PROTOCOL=": 20, "PROTOCOL=BRR": 5, "PROTOCOL=swim": 20} {
		all := jobs(DefaultOptions(), protocols(valuesOf(t, setting)))
		if len(all) != want || want == 5 && all[0].Name != "half brr" {
			t.Errorf("%s: %d runs from %s on, want %d", setting, len(all), all[0].Name, want)
		}
	}
}
