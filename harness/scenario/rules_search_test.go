package scenario

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// These tests run random scripts, and judge each run a second time from its story. The story comes from the flight
// records of the processes, and its reader shares no code with the checks.

const searchNodes = 6

// searchScript is a random script, with what a reader needs to know about it.
type searchScript struct {
	lines     []string
	byMonitor bool
	fail      float64 // T_fail in seconds
	// mayBeDead and mayBeAlive have the nodes of "allow dead" and "allow alive", as indices.
	mayBeDead, mayBeAlive []int
	// The script awaits the verdict on victim within limit seconds. limit is 0 if there is no such line.
	victim int
	limit  float64
}

func drawSearchScript(seed uint64) searchScript {
	d := drawer{rand.New(rand.NewPCG(seed, 9))}
	detector := []string{"brr", "brr monitor=off", "swim monitor=on", "swim monitor=off", "library"}[seed%5]
	s := searchScript{byMonitor: detector == "brr" || detector == "swim monitor=on", fail: 10}
	if detector == "library" {
		s.fail = 2
	}
	order := d.Perm(searchNodes)
	name := func(i int) string { return fmt.Sprint("node", order[i]+1) }
	s.lines = []string{fmt.Sprint("cluster ", searchNodes, " ", detector), "await settled", "expect alive others"}
	if d.IntN(3) == 0 {
		s.mayBeDead, s.lines = order[:1], append(s.lines, "allow dead "+name(0))
	}
	if d.IntN(3) == 0 {
		s.mayBeAlive, s.lines = order[2:5], append(s.lines, "allow alive "+name(2)+" "+name(3)+" "+name(4))
	}
	sleep := func() string { return fmt.Sprintf("sleep %dms", int(s.fail*1000*d.ExpFloat64()*1.5)) }
	disturb := func() {
		fault := d.oneOf("pause A; resume A", "partition A; heal", "partition A,B; heal", "kill A; restart A",
			"loss 100% from A; heal", "loss 100% to B; heal", "loss 40%; loss 0", "loss 1%; loss 0", "leave B; restart B")
		if s.byMonitor && strings.HasPrefix(fault, "leave") {
			fault = "pause monitor; resume monitor"
		}
		begin, end, _ := strings.Cut(strings.NewReplacer("A", name(0), "B", name(1)).Replace(fault), "; ")
		s.lines = append(s.lines, begin, sleep(), end, d.oneOf("sleep 0s", sleep()))
	}
	for range d.IntN(3) {
		disturb()
	}
	switch s.victim = order[5]; d.IntN(4) {
	case 0:
		s.lines = append(s.lines, "kill "+name(2)+" "+name(3)+" "+name(4))
	case 1:
		s.lines = append(s.lines, "kill "+name(5), sleep())
	case 2:
		s.lines, s.limit = append(s.lines, "kill "+name(5), sleep()), float64(1+d.IntN(int(4*s.fail)))
		s.lines = append(s.lines, d.oneOf("loss 1%", "heal", "cut "+name(0)+" "+name(1)),
			fmt.Sprintf("await dead %s within %gs", name(5), s.limit))
	}
	return s
}

// storyEvent has the fields of a story's events that the reader uses.
type storyEvent struct {
	T        float64
	K        string
	Node, Of json.RawMessage
	Who      string
	Status   string
	Failed   bool
	Down     map[string]string
	Groups   [][]string
}

// storyReader follows a story, and collects what a passing run must not have.
type storyReader struct {
	searchScript
	findings map[string]string // by kind

	down   map[string]string
	cutOff []string
	// awaySince has the nodes that are down, cut off or starting. wasCutOff has those that a partition has hit.
	awaySince map[int]float64
	wasCutOff map[int]bool
	// onUntil and byUntil end the time after an absence in which verdicts on a node, and by it, are allowed.
	onUntil, byUntil [searchNodes]float64
	// view has each judge's status of each node, and started the time of its process. The monitor is the last judge.
	view    [searchNodes + 1][searchNodes]string
	started [searchNodes + 1]float64
	// died and declared are the times of each node's last kill, and of the first complete verdict after it.
	died, declared map[int]float64
}

func nodeName(i int) string { return fmt.Sprint("node", i+1) }

func (r *storyReader) isJudge(i int) bool {
	if i == searchNodes {
		return r.byMonitor && r.down[harness.Monitor] == ""
	}
	return !r.byMonitor && r.down[nodeName(i)] == "" && !slices.Contains(r.cutOff, nodeName(i))
}

// countsOn reports whether a judge still takes a killed node for alive.
func (r *storyReader) countsOn(node int) bool {
	for judge, view := range r.view {
		status := view[node]
		if r.isJudge(judge) && (status == "alive" || status == "suspected" && r.started[judge] < r.died[node]) {
			return true
		}
	}
	return false
}

func (r *storyReader) comesBack(node int, at float64) {
	if since, away := r.awaySince[node]; away && at-since >= r.fail/2 {
		if r.onUntil[node] = at + r.fail; r.wasCutOff[node] {
			r.byUntil[node] = at + r.fail
		}
	}
	delete(r.awaySince, node)
	delete(r.wasCutOff, node)
}

func (r *storyReader) readFaults(e storyEvent) {
	before := r.down
	r.down, r.cutOff = e.Down, slices.Concat(e.Groups...)
	for node := range searchNodes {
		name := nodeName(node)
		_, away := r.awaySince[node]
		switch cut := slices.Contains(r.cutOff, name); {
		case cut || r.down[name] != "":
			if r.wasCutOff[node] = r.wasCutOff[node] || cut; !away {
				r.awaySince[node] = e.T
			}
		case before[name] != "killed" && before[name] != "left": // a restart ends with the start of the process
			r.comesBack(node, e.T)
		}
		if r.down[name] == "killed" && before[name] != "killed" {
			r.died[node] = e.T
			delete(r.declared, node)
		}
	}
}

func (r *storyReader) readStatus(at float64, judge, node int, status string) {
	r.view[judge][node] = status
	since, away := r.awaySince[node]
	allowed := away && since < at || slices.Contains(r.mayBeDead, node) || at <= r.onUntil[node] ||
		judge < searchNodes && at <= r.byUntil[judge]
	if status == "failed" && r.isJudge(judge) && !allowed {
		r.findings["false failure"] = fmt.Sprintf("judge %d on %s at %v", judge+1, nodeName(node), at)
	}
}

func (r *storyReader) read(e storyEvent) {
	var node, of int
	isNode := json.Unmarshal(e.Node, &node) == nil
	switch {
	case e.K == "faults":
		r.readFaults(e)
	case e.K == "start" && isNode:
		r.view[node], r.started[node] = [searchNodes]string{}, e.T
		if name := nodeName(node); r.down[name] == "" && !slices.Contains(r.cutOff, name) { // unless it is away again
			r.comesBack(node, e.T)
		}
	case e.K == "status" && json.Unmarshal(e.Of, &of) == nil:
		r.readStatus(e.T, node, of, e.Status)
	case e.K == "verdict" && r.byMonitor:
		r.readStatus(e.T, searchNodes, node, map[bool]string{true: "failed", false: "alive"}[e.Failed])
	}
	for node := range r.died {
		if _, done := r.declared[node]; !done && !r.countsOn(node) {
			r.declared[node] = e.T
		}
	}
}

// readStory returns the false failures, undeclared deaths and missed limits in the story of a run, by kind.
func (s searchScript) readStory(t *testing.T, folder string) map[string]string {
	t.Helper()
	file, err := os.Open(filepath.Join(folder, "story.jsonl.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	text, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	r := storyReader{
		searchScript: s, findings: map[string]string{}, awaySince: map[int]float64{}, wasCutOff: map[int]bool{},
		died: map[int]float64{}, declared: map[int]float64{},
	}
	copy(r.view[searchNodes][:], slices.Repeat([]string{"alive"}, searchNodes))
	for events := json.NewDecoder(text); events.More(); {
		var e storyEvent
		if err := events.Decode(&e); err != nil {
			t.Fatal(err)
		}
		r.read(e)
	}
	for node := range r.died {
		if r.down[nodeName(node)] == "killed" && r.countsOn(node) && !slices.Contains(s.mayBeAlive, node) {
			r.findings["undeclared death"] = nodeName(node)
		}
	}
	if at, ok := r.declared[s.victim]; s.limit > 0 && (!ok || at-r.died[s.victim] > s.limit) {
		r.findings["missed limit"] = fmt.Sprintf("killed at %v, declared at %v", r.died[s.victim], at)
	}
	return r.findings
}

func TestARunPassesIfAndOnlyIfItsStoryKeepsTheRules(t *testing.T) {
	needs.NoRaceDetector(t)
	needs.Seconds(t)
	t.Parallel()
	seen := map[string]int{}
	for seed := uint64(1); seed <= needs.BySize[uint64](100, 3000); seed++ {
		s, o := drawSearchScript(seed), DefaultOptions()
		o.Backend, o.Seed, o.Runs = sim.Backend{}, seed, t.TempDir()
		out, err := Run(t.Context(), o, "mine.txt", []byte(strings.Join(s.lines, "\n")))
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		findings := s.readStory(t, out.Folder)
		if (out.Verdict == harness.Pass) != (len(findings) == 0) {
			t.Errorf("seed %d: %s\n%s %q, but the story has %v", seed, joinLines(s.lines), out.Verdict, out.Reasons, findings)
		}
		for _, kind := range append(slices.Collect(maps.Keys(findings)), string(out.Verdict)) {
			seen[kind]++
		}
		if err := os.RemoveAll(out.Folder); err != nil {
			t.Fatal(err)
		}
	}
	if t.Log(seen); len(seen) != 5 {
		t.Errorf("the runs had %v, want passes, failures, and each of the three findings", seen)
	}
}

func TestOneMoreCheckNeverTurnsAFailIntoAPass(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	t.Parallel()
	failed := 0
	for seed := uint64(1); seed <= needs.BySize[uint64](40, 3000); seed++ {
		s, d := drawSearchScript(seed), drawer{rand.New(rand.NewPCG(seed, 10))}
		if inSim(t, seed, joinLines(s.lines)).Verdict != harness.Fail {
			continue
		}
		failed++
		// A check that waits would put off the later faults, so it can only be the last line.
		node, judge := d.nodes(searchNodes)[0], map[bool]string{true: "monitor", false: "nodes"}[s.byMonitor]
		inner := d.oneOf("expect alive "+node, "expect alive others", "expect dead "+nodeName(s.victim))
		last := d.oneOf("await alive others", "await dead "+nodeName(s.victim), "await joined", "await settled",
			"converge "+judge+" 2m", "await alive "+node+" within 5m")
		for _, lines := range [][]string{
			slices.Insert(slices.Clone(s.lines), 2+d.IntN(len(s.lines)-1), inner), append(s.lines, last),
		} {
			if inSim(t, seed, joinLines(lines)).Verdict == harness.Pass {
				t.Errorf("seed %d: %s\npasses, but fails without %q or %q", seed, joinLines(lines), inner, last)
			}
		}
	}
	if failed < 5 {
		t.Errorf("only %d scripts fail", failed)
	}
}
