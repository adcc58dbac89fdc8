package promises

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

var addLines = flag.String("add-lines", "", "promise the drawn command lines that this released gossiprpc runs")

const linesFile = "testdata/lines.txt"

// clusterLines has the scripts that command lines may name. In each of them, one node dies.
var clusterLines = map[string]string{
	"open.txt": "4 $PROTOCOL", "swim.txt": "4 swim", "classic.txt": "4 classic", "library.txt": "4 library",
	"own.txt": "5 rr fail=8s freshness=emission seed=3", "phi.txt": "4 brr detector=phi:3",
	"alone.txt": "4 brr monitor=off",
}

// Flags with their values. "|" separates the choices.
const (
	ruleFlags = " protocol=random|rr|brr|swim|classic|library|brr+phi protocol=random|scrr|swim node=library " +
		"detector=phi|timeout phi-threshold=3 agree=on|off"
	timingFlags  = " heartbeat=500ms gossip=2s fail=8s|12s"
	networkFlags = " death=crash|power loss=0|2% delay=1ms|20ms"
	placeFlags   = " image=gossip prefix=lab5- context=lab per-pod=2 hosts=127.0.0.1 first-port=20000"
	clusterFlags = ruleFlags + timingFlags + networkFlags + placeFlags + " nodes=4|6 speed=1|2 monitor=on|off " +
		"profile=original|lan key=off mix=all|half node-image=mine freshness=arrival|emission begin=joined|settled"
	scenarioFlags = clusterFlags + " runs=other live-page=on|off"
	ownScripts    = "open.txt|swim.txt|classic.txt|library.txt|own.txt|phi.txt|alone.txt"
)

// forms says how many lines are drawn of each command. All run in virtual time.
var forms = []struct {
	count          int
	command, flags string
}{
	{100, "scenario single|simultaneous|revive|emission --backend=sim --seed=1", scenarioFlags},
	{120, "scenario " + ownScripts + " --backend=sim --seed=1", scenarioFlags},
	{8, "scenario all --backend=sim --seed=1", scenarioFlags},
	{30, "demo --backend=sim --seed=1", scenarioFlags},
	{80, "measure single|" + ownScripts + " --backend=sim --repeat=1", clusterFlags + " figures=other seed=2"},
	{
		12, "measure open.txt --backend=sim --repeat=1 --vary=fail=8s,9s|--vary=protocol=rr,swim",
		timingFlags + " protocol=brr freshness=emission",
	},
	{
		50, "compare brr|random|classic swim|all-to-all --backend=sim --nodes=4 --repeat=1 --calm=5s " +
			"--conditions=crash|--conditions=power|--conditions=pause|--conditions=loss",
		timingFlags + networkFlags + placeFlags + " slow=0|0.25 agree=on|off together=2 runs=other seed=2",
	},
	{15, "chaos --seeds=1-1", ruleFlags + " runs=other"},
	{10, "chaos small --small-sizes=1 --steps=1", ruleFlags + " seed=2"},
	{3, "advise --nodes=4 --effort=0.1", networkFlags + " within=20s false-alarms=5 bytes=9000 monitor=on|off"},
	{2, "advise random --nodes=4", timingFlags + " death=power servers-loss=1%"},
}

// drawLines returns command lines with one to three more settings, of which a fifth are variables.
func drawLines() (all []string) {
	random := rand.New(rand.NewPCG(1, 1))
	pick := func(choices string) string {
		some := strings.Split(choices, "|")
		return some[random.IntN(len(some))]
	}
	for _, form := range forms {
		for range form.count {
			var words []string
			for word := range strings.FieldsSeq(form.command) {
				words = append(words, pick(word))
			}
			flags := strings.Fields(form.flags)
			for _, i := range random.Perm(len(flags))[:1+random.IntN(3)] {
				if name, values, _ := strings.Cut(flags[i], "="); random.IntN(5) > 0 {
					words = append(words, "--"+name+"="+pick(values))
				} else {
					variable := strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
					words = slices.Insert(words, 0, variable+"="+pick(values))
				}
			}
			all = append(all, strings.Join(words, " "))
		}
	}
	return all
}

// runLine runs a command line, which may begin with variables, in a folder that has only the scripts.
func runLine(t *testing.T, gossiprpc, line string) ([]byte, error) {
	words := strings.Fields(line)
	at := slices.IndexFunc(words, func(word string) bool { return !strings.Contains(word, "=") })
	cmd := exec.CommandContext(t.Context(), gossiprpc, words[at:]...)
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), words[:at]...)
	for name, cluster := range clusterLines {
		script := fmt.Appendf(nil, "cluster %s\nawait joined\nkill node4\nawait dead node4\n", cluster)
		if err := os.WriteFile(filepath.Join(cmd.Dir, name), script, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return cmd.CombinedOutput()
}

// TestLinesAreDrawn checks that the promised lines have each command. With -add-lines it first adds to them.
func TestLinesAreDrawn(t *testing.T) {
	needs.Source(t)
	text := read(t, linesFile)
	for _, line := range drawLines() {
		if *addLines == "" || strings.Contains(text, "\n"+line+"\n") || strings.Contains(text, "\n"+line+" #") {
			continue
		}
		if _, err := runLine(t, *addLines, line); err == nil {
			text += line + "\n"
			if err := os.WriteFile(linesFile, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, form := range forms {
		name, _, _ := strings.Cut(form.command, " ")
		if got := strings.Count(text, name+" "); got < form.count/2 {
			t.Errorf("%d lines of %s are promised, want %d or more", got, name, form.count/2)
		}
	}
}

// everyLine runs the command lines that ended with exit code 0 in a release. CI runs the first ones and a sample.
func everyLine(t *testing.T, gossiprpc string) {
	const first = 12
	for i, entry := range strings.Split(read(t, linesFile), "\n") {
		line, reason, corrected := strings.Cut(entry, "#")
		sampled := i < first || corrected || i%6 == 0 && !strings.Contains(line, "advise ")
		if line == "" || !needs.BySize(sampled, true) {
			continue
		}
		if said, err := runLine(t, gossiprpc, line); err != nil && !corrected {
			t.Errorf("%s: %v\n%s", line, err, said)
		} else if err == nil && corrected {
			t.Errorf("%s runs, although:%s", line, reason)
		}
	}
}
