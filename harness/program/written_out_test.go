//go:build !light

package program

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// scriptValues has what a script sets, by the names of --vary. The key protocol has no suffixes.
type scriptValues map[string]string

// inName has the settings that a detector's name can have.
var inName = []struct{ setting, value, suffix string }{
	{"freshness", "emission", "+emission"},
	{"agree", "on", "+agree"},
	{"detector", "phi", "+phi"},
	{"phi-threshold", "1", ":1"},
	{"phi-threshold", "4", ":4"},
	{"speed", "2", ":speed=2"},
	{"speed", "4", ":speed=4"},
}

// text returns the script. With options, its cluster line has detector=phi instead of +phi, and so on.
func (v scriptValues) text(options bool) string {
	v = maps.Clone(v)
	if v["detector"] != "phi" {
		delete(v, "phi-threshold")
	}
	name, rest := v["protocol"], ""
	if options && v["phi-threshold"] != "" {
		v["detector"], v["phi-threshold"] = "phi:"+v["phi-threshold"], ""
	}
	for option := range strings.FieldsSeq("freshness detector heartbeat gossip fail align monitor") {
		if v[option] != "" && v[option] != "on" && (options || option != "freshness" && option != "detector") {
			rest, v[option] = rest+" "+option+"="+v[option], ""
		}
	}
	for _, part := range inName {
		if v[part.setting] == part.value {
			name += part.suffix
		}
	}
	return fmt.Sprintf("env PAUSE=%s BEGIN=%s\ncluster %s %s%s\nallow dead others\nawait $BEGIN\ncalm 9s\n"+
		"pause node2\nsleep $PAUSE\nresume node2\nkill $LAST\nsleep 40s\n", v["pause"], v["begin"], v["nodes"], name, rest)
}

// writeIn sets one of the values in list, as a user would edit the script.
func (v scriptValues) writeIn(name, value, list string, options bool) {
	switch v[name] = value; name {
	case "profile":
		t := strings.Fields(map[string]string{"original": "1s 3s 10s", "lan": "200ms 200ms 2s"}[value])
		v["heartbeat"], v["gossip"], v["fail"] = t[0], t[1], t[2]
	case "detector":
		v[name], v["phi-threshold"], _ = strings.Cut(value, ":")
	case "protocol":
		v[name], v["agree"], v["speed"] = value[:strings.IndexAny(value+"+", "+:")], "", ""
		if !options || strings.Contains(list, "+emission") {
			v["freshness"] = ""
		}
		if !options || strings.Contains(list, "+phi") {
			v["detector"], v["phi-threshold"] = "", ""
		}
		for _, part := range inName {
			if strings.Contains(value, part.suffix) {
				v[part.setting] = part.value
			}
		}
	}
}

// drawnAxes has lists of values, and rival flags that they must win over. An axis may refine an earlier one.
var drawnAxes = []struct{ vary, rivals string }{
	{"protocol=brr,brr+phi", "protocol=rr+agree detector=phi detector=timeout"},
	{"protocol=rr+phi,rr+phi:1", "phi-threshold=4"},
	{"protocol=rr,brr+emission+agree", "freshness=emission agree=on agree=off"},
	{"protocol=rr,rr:speed=2", "protocol=brr:speed=2"},
	{"protocol=random,swim,library", "protocol=brr+phi"},
	{"detector=timeout,phi,phi:1", "detector=phi phi-threshold=4"},
	{"phi-threshold=1,4", "phi-threshold=8"},
	{"freshness=arrival,emission", "freshness=emission"},
	{"agree=off,on", "agree=on"},
	{"monitor=on,off", "monitor=off"},
	{"speed=1,2", "speed=3"},
	{"profile=original,lan", "profile=lan fail=7s"},
	{"heartbeat=100ms,400ms", "heartbeat=300ms"},
	{"gossip=500ms,1s", "gossip=700ms"},
	{"fail=9s,14s", "fail=7s"},
	{"nodes=4,6", "nodes=7"},
	{"begin=joined,settled", "begin=joined"},
	{"align=true,false", ""},
	{"pause=1s,25s", ""},
}

// TestARowEqualsItsWrittenOutScript varies what a drawn script, and perhaps a flag or a variable, sets already.
func TestARowEqualsItsWrittenOutScript(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	seed, want := needs.BySize(1, rand.Uint64()), needs.BySize(4, 200)
	for draw, compared := uint64(0), 0; compared < want; draw++ {
		if draw > uint64(3*want) {
			t.Fatalf("only %d of %d drawn sweeps were accepted", compared, draw)
		}
		t.Run(fmt.Sprint("seed ", seed+draw), func(t *testing.T) {
			if compareDrawnSweep(t, seed+draw) {
				compared++
			}
		})
	}
}

// An option that only the other rows of a sweep can use must not change a row.
func TestARowIgnoresOptionsThatItCannotUse(t *testing.T) {
	needs.Seconds(t)
	for _, c := range []struct{ detector, option string }{
		{"swim", "gossip=1s"}, {"swim", "gossip=7s"}, {"swim", "align=false"}, {"all-to-all", "align=false"},
	} {
		const rest = "\nawait settled\ncalm 9s\nkill node3\nawait dead node3\n"
		rows, err := sweepOf(t, "cluster 5 brr "+c.option+rest, "measure mine.txt --repeat=1 --vary=protocol=brr,"+c.detector)
		if err != nil || len(rows) != 2 {
			t.Fatalf("%v: %d rows, %v", c, len(rows), err)
		}
		equalsScript(t, rows[1], "cluster 5 "+c.detector+rest, "--monitor=off")
	}
}

func TestARowKeepsAnOptionThatItsVariablesBuildOn(t *testing.T) {
	const script = "cluster 5 %s gossip=1s\nawait settled\nsleep %s\nkill node3\nawait dead node3\n"
	rows, err := sweepOf(t, fmt.Sprintf(script, "brr", "$P"),
		"measure mine.txt --repeat=1 --vary=protocol=brr,swim --vary=p=3*gossip")
	if err != nil || len(rows) != 2 {
		t.Fatalf("%d rows, %v", len(rows), err)
	}
	equalsScript(t, rows[1], fmt.Sprintf(script, "swim", "3*gossip"), "--monitor=off")
}

// A row that ignores an option must neither be refused for the value that the option replaces, nor hide a refusal.
func TestIgnoringAnOptionChangesNoRefusal(t *testing.T) {
	needs.Seconds(t)
	const rest = "\nawait joined\nkill node3\nawait dead node3\n"
	t.Chdir(t.TempDir())
	writeText(t, "config_files/config1.json", `{"gossip": "6s"}`)
	for _, c := range []struct{ cluster, vary, refusal string }{
		{"brr gossip=1s fail=5s", "protocol=brr,swim", ""},
		{"brr gossip=1s fail=6s", "protocol=brr,swim", ""},
		{"swim gossip=$G", "g=500ms,2s", "swim has no gossip rounds"},
		{"swim gossip=$G\ncalm 2*gossip", "g=500ms,2s", ""},
		{"swim gossip=4s\nsleep 2*gossip", "nodes=4,5", ""},
		{"swim gossip=4s\nsleep $P", "p=2*gossip,3*gossip", ""},
		{"swim\nsleep $P", "p=2*gossip,3*gossip --gossip=4s", ""},
	} {
		writeText(t, "mine.txt", "cluster 5 "+c.cluster+rest)
		err := tryLine(t, "measure mine.txt --repeat=1 --vary="+c.vary).err
		if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%s: %v, want the refusal %q", c.cluster, err, c.refusal)
		}
	}
}

// axesInTurn returns one or two indexes of drawnAxes. Consecutive seeds go through all axes and all pairs.
func axesInTurn(seed uint64) []int {
	var all [][]int
	for second := range drawnAxes {
		for first := range second + 1 {
			all = append(all, slices.Compact([]int{first, second}))
		}
	}
	return all[seed%uint64(len(all))]
}

// compareDrawnSweep returns false if the drawn values do not go together.
func compareDrawnSweep(t *testing.T, seed uint64) bool {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func(all []string) string { return all[random.IntN(len(all))] }
	own, options := scriptValues{}, random.IntN(2) == 0
	for setting := range strings.FieldsSeq("nodes=4|5 protocol=rr|brr freshness=|emission agree=|on detector=|phi " +
		"phi-threshold=|4 speed=|2 monitor=||off heartbeat=|500ms gossip=|2s fail=|8s|5*gossip align=|false " +
		"pause=3s begin=joined|joined|settled") {
		name, values, _ := strings.Cut(setting, "=")
		own[name] = pick(strings.Split(values, "|"))
	}
	line := fmt.Sprint("measure mine.txt --repeat=1 --plot=verdict_s --seed=", 1+random.IntN(1000))
	axes := needs.BySize(slices.Sorted(slices.Values(random.Perm(len(drawnAxes))[:1+random.IntN(2)])), axesInTurn(seed))
	for _, i := range axes {
		line += " --vary=" + drawnAxes[i].vary
		switch name, value, ok := strings.Cut(pick(append(strings.Fields(drawnAxes[i].rivals), "")), "="); {
		case ok && random.IntN(2) == 0:
			line += " --" + name + "=" + value
		case ok:
			line = strings.ToUpper(strings.ReplaceAll(name, "-", "_")) + "=" + value + " " + line
		}
	}
	rows, err := sweepOf(t, own.text(options), line)
	if wrongUse(err) {
		t.Log("refused:", err)
		return false
	}
	for _, row := range rows {
		written := maps.Clone(own)
		for _, i := range axes {
			name, list, _ := strings.Cut(drawnAxes[i].vary, "=")
			value := row[name]
			if name == "speed" && strings.HasSuffix(row["protocol"], ":speed=2") { // the row's label has both factors
				value = map[string]string{"1": "2", "2": "4"}[value]
			}
			written.writeIn(name, value, list, options)
		}
		if written["protocol"] == "swim" { // the sweep takes these for its other protocols
			// A script that builds on its gossip interval keeps it, also if an axis replaces that use.
			if row["fail"] != "" && strings.Contains(own["fail"], "gossip") {
				written["fail"] += "+0*gossip"
			}
			if written["align"] = ""; written["fail"] != "2s" && !strings.Contains(written["fail"], "gossip") {
				written["gossip"] = ""
			}
		}
		equalsScript(t, row, written.text(options), "--monitor="+cmp.Or(row["monitor"], judgeFlag(written)))
	}
	repeatRow(t, rows[random.IntN(len(rows))])
	return true
}

// judgeFlag returns the default of --monitor for a script.
func judgeFlag(v scriptValues) string {
	if v["protocol"] == "swim" || v["protocol"] == "library" {
		return "off"
	}
	return cmp.Or(v["monitor"], "on")
}

// sweepOf runs a command line in a new folder, in which mine.txt has the script. It returns a row for each run.
func sweepOf(t *testing.T, script, line string) ([]map[string]string, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	t.Log(line, "\n", script)
	writeText(t, "mine.txt", script)
	err := tryLine(t, line).err
	return csvRows(t, "*-runs.csv"), err
}

func writeText(t *testing.T, file, text string) {
	t.Helper()
	if err := cmp.Or(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// equalsScript compares a row with the run of a script by the command scenario.
func equalsScript(t *testing.T, row map[string]string, script string, flags ...string) {
	t.Helper()
	runs := t.TempDir()
	writeText(t, "written.txt", script)
	r := tryHere(t, append([]string{"scenario", "written.txt", "--backend=sim", "--seed", row["seed"], "--runs", runs},
		flags...)...)
	kept, _ := filepath.Glob(filepath.Join(runs, "*", "verdict.json")) // the pattern is valid
	if len(kept) != 1 {
		t.Fatalf("%q: %v, want a run", script, r.err)
	}
	compareWithRow(t, fmt.Sprintf("%q", script), kept[0], row)
}

func TestTheRecipeHasTheFirstRow(t *testing.T) {
	needs.Seconds(t)
	const script = "env T=9s\ncluster 4 brr+phi fail=$T\nsleep 1s"
	rows, err := sweepOf(t, script, "measure mine.txt --repeat=1 --vary protocol=brr,rr --vary t=8s")
	recipe := regexp.MustCompile(`with defaults:([^(]*)`).FindStringSubmatch(fileText(t, "figures/measure-mine-how.txt"))[1]
	again, errAgain := sweepOf(t, script, "measure mine.txt"+recipe)
	if err != nil || errAgain != nil || again[0]["cluster"] != rows[0]["cluster"] {
		t.Errorf("%s: %v, %v; got %v, want %v", recipe, err, errAgain, again, rows)
	}
}

// TestVaryWins has the ways to set something twice that the drawn sweeps lack. It compares the first row.
func TestVaryWins(t *testing.T) {
	needs.Seconds(t)
	const rest = "\nawait joined\nkill node4\nawait dead node4\n"
	for _, c := range []struct{ script, flags, written string }{
		{"cluster 4 brr+emission+agree+phi:speed=2", "--vary protocol=brr", "cluster 4 brr"},
		{"cluster 4 brr detector=phi", "--vary protocol=brr,brr+phi", "cluster 4 brr"},
		{"cluster 4 library fail=9s", "--vary protocol=rr", "cluster 4 rr fail=9s"},
		{"cluster 4 $PROTOCOL+phi", "--vary protocol=rr", "cluster 4 rr+phi"},
		{"env P=rr+agree\ncluster 4 $P monitor=off", "--vary agree=off --vary monitor=on", "cluster 4 rr"},
		{"cluster 4 rr", "--protocol brr+phi:4:speed=2 --vary speed=1 --vary detector=timeout", "cluster 4 brr"},
		{"cluster 4 brr:speed=5", "--vary protocol=rr:speed=2 --vary speed=2", "cluster 4 rr:speed=4"},
		{"env T=9s P=rr\ncluster 4 $P fail=$T", "--fail 7s --vary protocol=brr", "cluster 4 brr fail=7s"},
		{"cluster $N $P", "--vary n=4 --vary p=brr", "cluster 4 brr"},
		{"cluster 4 rr fail=$FAIL", "--profile lan --vary fail=3s", "cluster 4 rr heartbeat=200ms gossip=200ms fail=3s"},
		{"cluster 4 rr fail=5*gossip gossip=2s", "--vary gossip=1s", "cluster 4 rr fail=5*gossip gossip=1s"},
		{"cluster 4 rr gossip=1s fail=4*gossip", "--gossip 5s", "cluster 4 rr gossip=5s fail=20s"},
		{"cluster 4 rr heartbeat=2s gossip=2*heartbeat", "--heartbeat 1s", "cluster 4 rr gossip=2s"},
		{"cluster 4 brr+emission+agree+phi:speed=2", "--protocol rr", "cluster 4 rr"},
		{"cluster 4 brr+phi", "--protocol swim", "cluster 4 swim"},
		{"cluster 4 brr+phi:4", "--protocol brr+emission", "cluster 4 brr+emission"},
		{"cluster 4 library fail=9s", "--protocol brr", "cluster 4 brr fail=9s"},
		{"cluster 4 classic:speed=2", "--vary cleanup=3", "cluster 4 classic:cleanup=3:speed=2"},
		{"cluster 4 brr monitor=off", "--monitor on", "cluster 4 brr"},
		{"cluster 4 brr detector=phi:4", "--protocol brr+phi:2", "cluster 4 brr+phi"},
		{"cluster 4 rr fail=$T", "--vary t=7s --vary profile=original", "cluster 4 rr fail=7s"},
		{"cluster 4 $P", "--vary p=rr:speed=2 --vary speed=2", "cluster 4 rr:speed=4"},
		{"cluster 4 rr", "--vary detector=phi:1 --vary phi-threshold=4", "cluster 4 rr+phi:4"},
		{"cluster 4 rr", "--vary phi-threshold=4 --vary detector=phi:1", "cluster 4 rr+phi:1"},
		{"cluster 4 brr+agree+phi", "--agree off", "cluster 4 brr+phi"},
		{"[sim] env T=3 # default\nenv T=${T}s\ncluster 4 rr fail=$T", "--vary t=8", "cluster 4 rr fail=8s"},
	} {
		t.Run(c.flags, func(t *testing.T) {
			rows, err := sweepOf(t, c.script+rest, "measure mine.txt --repeat=1 --plot=verdict_s "+c.flags)
			if err != nil {
				t.Fatal(err)
			}
			equalsScript(t, rows[0], c.written+rest)
			repeatRow(t, rows[0])
		})
	}
}

func TestAVariableMayHaveTheNameOfAColumn(t *testing.T) {
	names := strings.Fields("command seed cluster runs found partial passed outcome reason defect begun")
	rows, err := sweepOf(t, "cluster 4 rr\nsleep 1s # $"+strings.Join(names, " $"),
		"measure mine.txt --repeat=1 --vary "+strings.Join(names, "=x --vary ")+"=x")
	if err != nil {
		t.Fatal(err)
	}
	means := csvRows(t, "measure-mine.csv")[0]
	for _, name := range names {
		if rows[0]["vary_"+name] != "x" || means["vary_"+name] != "x" {
			t.Errorf("want the value of $%s in the column vary_%[1]s of both files", name)
		}
	}
	if rows[0]["seed"] != "1" || means["seed"] != "x" {
		t.Errorf("seed is %q and %q, want that of the run, and the variable in the file of means", rows[0]["seed"], means["seed"])
	}
}

func TestARowsCommandKeepsItsRunWhereTheUserSaid(t *testing.T) {
	for _, line := range []string{"measure mine.txt", "compare rr --conditions=crash --calm=1s --agree=off"} {
		t.Setenv("RUNS", "my runs")
		rows, err := sweepOf(t, "cluster 4 rr\nsleep 5s", line+" --nodes=4 --repeat=1")
		if err != nil {
			t.Fatal(err)
		}
		_, hint, _ := strings.Cut(tryHere(t, words(rows[0]["command"])[1:]...).out, " replay ")
		if r := tryLine(t, "replay "+hint); r.err != nil || !strings.Contains(hint, "my runs") {
			t.Errorf("%s: replay %s: %v, want a run in my runs", line, hint, r.err)
		}
	}
}

// TestAnIntervalBuildsOnTheConfigFiles repeats a row by its command and by the recipe, both without the files.
func TestAnIntervalBuildsOnTheConfigFiles(t *testing.T) {
	needs.Seconds(t)
	for _, c := range []struct{ options, flags, want string }{
		{"fail=2*fail", "", "fail=12s"},
		{"gossip=gossip+1s fail=fail+gossip", "--speed=2", "gossip=1s fail=4s"},
		{"fail=2*fail", "--fail=7s", "fail=7s"},
		{"fail=$K*fail", "--vary=k=3", "fail=18s"},
		{"fail=$FAIL", "--vary=fail=3*fail", "fail=18s"},
		{"fail=$K*fail", "--vary=k=3 --vary=fail=7s", "fail=7s"},
	} {
		t.Run(c.options+" "+c.flags, func(t *testing.T) {
			line := "measure --plot=verdict_s " + deathIn(t, "4 rr "+c.options)
			r := edited(t, line+" --repeat=1 "+c.flags, `{"gossip": "1s", "fail": "6s"}`, "")
			if err := cmp.Or(r.err, os.RemoveAll("config_files")); err != nil {
				t.Fatal(err)
			}
			row := csvRows(t, "*-runs.csv")[0]
			if !strings.Contains(row["cluster"], c.want) || strings.Contains(r.out, "cluster line overrides") {
				t.Errorf("cluster %s, want %s and no note about the script\n%s", row["cluster"], c.want, r.out)
			}
			repeatRow(t, row)
			files, _ := filepath.Glob("figures/*-how.txt") // the pattern is valid
			recipe := regexp.MustCompile(`with defaults:([^(]*)`).FindStringSubmatch(fileText(t, files[0]))[1]
			if r = tryLine(t, line+recipe); r.err != nil || csvRows(t, "*-runs.csv")[0]["cluster"] != row["cluster"] {
				t.Errorf("%s: %v, want the cluster %s\n%s", recipe, r.err, row["cluster"], r.out)
			}
		})
	}
}

func TestAnIntervalBuildsOnTheFlagOfAScenario(t *testing.T) {
	r := try(t, "scenario", "--backend=sim", "--fail=6s", script(t, "4 rr fail=2*fail\nexpect dead node1"))
	if _, command, _ := strings.Cut(r.out, "repeat it:"); notes.MatchString(r.out) || !strings.Contains(command, "--fail=6s") {
		t.Errorf("want no note, and the flag in the command:\n%s", r.out)
	}
}

func TestAVariedVariableWinsInAnyPlaceOfTheClusterLine(t *testing.T) {
	t.Setenv("STALL", "12s")
	for _, cluster := range []string{"library stall=$X", "library:stall=$X", "library:speed=1:stall=$X"} {
		rows, err := sweepOf(t, "cluster 4 "+cluster+"\nawait joined\n", "measure mine.txt --repeat=1 --vary x=7s")
		if err != nil || !strings.HasSuffix(rows[0]["cluster"], "stall=7s") {
			t.Errorf("%s: %v, %v; want stall=7s", cluster, rows, err)
		}
	}
}
