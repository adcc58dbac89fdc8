package browser

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/internal/viewer"
)

// fullRecord has what is known of one process from all records of a run.
type fullRecord struct {
	name   string
	events []timed
	// answer is the full record's answer to the question at hand, and when is the time that it asks about.
	answer string
	when   time.Duration
}

// lesserLines has the lines that an answer may have although the full record's answer lacks them. In the patterns, NODE
// and TIME stand for a name and a time.
var lesserLines = map[string]func(f fullRecord, m []string) bool{
	`NODE \(\S+\), at TIME(, .*)?`: func(f fullRecord, m []string) bool {
		return m[1] == f.name && (m[3] == "" || f.says(m[2]+m[3]+"\n"))
	},
	`(monitor, life \d+|node\d+ \(\S+\), life \d+)(, at [\d.]+ s)`: func(f fullRecord, m []string) bool {
		return f.says(m[1] + m[2])
	},
	`there is no flight record.*|observer last heard of it at .*`: func(fullRecord, []string) bool {
		return true
	},
	`Some nodes have no flight record.*|the monitor's record is not here|the records do not say since when .*|` +
		`NODE \(\S+\): the harness saw no verdict .*`: func(f fullRecord, _ []string) bool { return f.state().Run.Alone },
	`NODE \(\S+\): declared failed at TIME`: func(f fullRecord, m []string) bool {
		late := verdictTime(m[0]) - verdictTime(f.answer)
		resumed := slices.ContainsFunc(f.events, func(e timed) bool { // see the function seen in testdata/reduced.js
			act, _ := e.event.(viewer.Act)
			return act.What == "resume" && stamp(e.at) == m[2]
		})
		return f.state().Run.Alone && late >= 0 && (late <= nodePolling || resumed)
	},
	`it was alive: its next sign of life came at TIME`: func(f fullRecord, _ []string) bool { // after a polled verdict
		return f.state().Run.Alone && f.says("it was alive")
	},
	`these \d+ nodes had declared it failed by then`: func(f fullRecord, _ []string) bool { // their rows are checked
		return f.says("had declared it failed by then")
	},
	`(node\d+ .* s: .*) TIME`: func(f fullRecord, m []string) bool { return f.says(m[1] + ", the last " + m[2]) },
	`the monitor has no recent report from it`: func(f fullRecord, _ []string) bool {
		return !f.state().Eligible[f.index(f.name)]
	},
	`last reported as suspected: (.*)`: func(f fullRecord, m []string) bool {
		state, named := f.state(), strings.Split(m[1], ", ")
		return !slices.ContainsFunc(state.Nodes, func(of viewer.Node) bool {
			return state.Cells[viewer.Pair{By: f.index(f.name), Of: of.Index}] != slices.Contains(named, of.Name)
		})
	},
	`its last heartbeat before that reached the monitor at TIME`: func(f fullRecord, m []string) bool {
		return f.has(m[1], viewer.Beat{Node: f.index(f.name)})
	},
	`the last recorded observer to hear of it was NODE(?:, heartbeat (\d+))?:`: func(f fullRecord, m []string) bool {
		return regexp.MustCompile(`(?m)^` + m[1] + ` \S+ s ` + cmp.Or(m[2], "-") + ` `).MatchString(f.answer)
	},
	`TIME NODE to NODE, (\S+)`: func(f fullRecord, m []string) bool {
		return slices.ContainsFunc(f.events, func(e timed) bool {
			h, ok := e.event.(viewer.Heard)
			return ok && stamp(e.at) == m[1] && h.Via == f.index(m[2]) && h.Node == f.index(m[3]) && h.Message == m[4]
		})
	},
	`NODE not recorded - - TIME: reported`: func(f fullRecord, m []string) bool { return f.reports(m[1], m[2]) },
	`NODE not recorded - - has not reported on it yet`: func(f fullRecord, m []string) bool {
		return f.says("\n" + m[1] + " ")
	},
	`(node\d+ .* s: .*)`: func(f fullRecord, m []string) bool { return f.says(m[1] + ", the last") },
	`the monitor declared it failed \S+ after NODE reported its suspicion \(TIME\)(; .*)`: func(
		f fullRecord, m []string,
	) bool {
		return f.reports(m[1], m[2]) && f.counts(m[3])
	},
	`the monitor declared it failed(; .* observers suspected it), and the last of them is not recorded`: func(
		f fullRecord, m []string,
	) bool {
		return f.counts(m[1])
	},
	`(the monitor declared it failed (?:before all observers suspected it|\S+ after node\d+ began to suspect it))(; .*)`: func(
		f fullRecord, m []string,
	) bool {
		return f.says(m[1]) && f.counts(m[2])
	},
}

// nodePolling is the time between two questions of the harness to the nodes, and a margin for rounding.
const nodePolling = 402 * time.Millisecond

// verdictTime returns the time of the verdict in a part of an answer, or a negative time if the part has none.
func verdictTime(part string) time.Duration {
	_, rest, _ := strings.Cut(part, "): declared failed at ")
	number, _, _ := strings.Cut(rest, " ")
	if at, err := time.ParseDuration(number + "s"); err == nil {
		return at
	}
	return -time.Hour
}

// polledParts returns the full answer's part for each part of an answer whose verdicts the harness has seen by polling.
// A poll can miss a brief verdict.
func polledParts(full, polled []string) (parts []string) {
	for _, part := range polled {
		latest := full[0]
		for _, f := range full {
			if verdictTime(f) <= verdictTime(part) {
				latest = f
			}
		}
		parts = append(parts, latest)
	}
	return parts
}

func stamp(at time.Duration) string { return fmt.Sprintf("%.3f s", at.Seconds()) }

func (f fullRecord) says(text string) bool { return strings.Contains(f.answer, text) }

var (
	lowerBound = regexp.MustCompile(`^; at least (\d+) `)
	suspecting = regexp.MustCompile(`; (\d+) (?:observers suspected it|of \d+ did)`)
)

// counts reports whether the full answer supports a clause about the number of observers that suspected the node.
func (f fullRecord) counts(clause string) bool {
	least, all := lowerBound.FindStringSubmatch(clause), suspecting.FindStringSubmatch(f.answer)
	if least == nil || all == nil {
		return f.says(clause)
	}
	return cmp.Or(cmp.Compare(len(least[1]), len(all[1])), cmp.Compare(least[1], all[1])) <= 0
}

func (f fullRecord) state() *viewer.State {
	state := viewer.NewState()
	for _, e := range f.events {
		if e.at <= f.when {
			state.Put(e.at, e.event)
		}
	}
	return state
}

func (f fullRecord) index(name string) int {
	for _, e := range f.events {
		if n, ok := e.event.(viewer.Node); ok && n.Name == name {
			return n.Index
		}
	}
	return -1
}

// has reports whether the story has an event at a time. The event must be comparable.
func (f fullRecord) has(at string, event viewer.Event) bool {
	return slices.ContainsFunc(f.events, func(e timed) bool { return e.event == event && stamp(e.at) == at })
}

func (f fullRecord) reports(observer, at string) bool {
	return f.has(at, viewer.Cell{By: f.index(observer), Of: f.index(f.name), Suspect: true})
}

var placeholders = strings.NewReplacer("NODE", `(node\d+)`, "TIME", `(-?[\d.]+ s)`)

// allows reports whether the full record supports a line of an answer.
func (f fullRecord) allows(line string) bool {
	if f.says("\n" + line + "\n") {
		return true
	}
	for pattern, holds := range lesserLines {
		m := regexp.MustCompile("^(?:" + placeholders.Replace(pattern) + ")$").FindStringSubmatch(line)
		if m != nil && holds(f, m) {
			return true
		}
	}
	return false
}

var (
	spaces = regexp.MustCompile(`(?m)^ +| +$| ( )+`)
	// verdictTitle is the line that begins each verdict in an answer of replay why.
	verdictTitle = regexp.MustCompile(`(?m)^node\d+ \(\S+\): declared failed at`)
)

// checkAnswers asks replay why about each node that was declared failed, and replay at about each process. It returns
// the lines that the full record does not support.
func checkAnswers(t *testing.T, full string, reduced map[string]string, nodes int, when time.Duration) []string {
	t.Helper()
	var events []timed
	var failed, wrong []string
	for line := range strings.Lines(string(readStory(t, full))) {
		at, e, err := viewer.ReadLine([]byte(line))
		must(t, err)
		events = append(events, timed{at, e})
		if v, ok := e.(viewer.Verdict); ok && v.Failed && !slices.Contains(failed, fmt.Sprint("node", v.Node+1)) {
			failed = append(failed, fmt.Sprint("node", v.Node+1))
		}
	}
	compare := func(name string, ask func(*replay.Story, *strings.Builder) error) {
		want := answer(t, full, ask)
		for reduction, folder := range reduced {
			got, want := answer(t, folder, ask), want
			if events[0].event.(viewer.Run).Alone {
				want = polledParts(want, got)
			}
			if len(got) != len(want) {
				wrong = append(wrong, fmt.Sprintf("%s: %s has the answer %q, want %q", reduction, name, got, want))
				continue
			}
			for i, part := range got {
				for line := range strings.SplitSeq(part, "\n") {
					if line != "" && !(fullRecord{name, events, want[i], when}).allows(line) {
						wrong = append(wrong, fmt.Sprintf("%s: replay says of %s %q, but%s", reduction, name, line, want[i]))
					}
				}
			}
		}
	}
	for _, name := range failed {
		compare(name, func(s *replay.Story, out *strings.Builder) error { return s.Why(t.Context(), out, name) })
	}
	for i := range nodes + 1 {
		name := harness.Monitor
		if i > 0 {
			name = fmt.Sprint("node", i)
		}
		compare(name, func(s *replay.Story, out *strings.Builder) error { return s.At(t.Context(), out, when, name) })
	}
	return wrong
}

// answer returns an answer without the padding of its tables. Each verdict is a part of its own.
func answer(t *testing.T, folder string, ask func(*replay.Story, *strings.Builder) error) []string {
	t.Helper()
	story, err := replay.OpenStory(folder)
	must(t, err)
	var out strings.Builder
	if err := ask(story, &out); err != nil {
		fmt.Fprintln(&out, err)
	}
	text := spaces.ReplaceAllString(out.String(), "$1")
	return strings.Split("\n"+verdictTitle.ReplaceAllString(text, "\f\n$0"), "\f")
}
