package scenario

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/monitor/testcase"
)

// CaseResult is the result of a test case. It combines the monitor's report with the
// harness's own measurements.
type CaseResult struct {
	Case            int           `json:"case"`
	Act             string        `json:"act"`      // what was done, such as "kill node8"
	Acted           []string      `json:"acted"`    // nodes concerned
	AtRest          bool          `json:"at_rest"`  // the cluster was at rest before the act, not just joined
	Bound           time.Duration `json:"bound_ns"` // time within which the case had to end
	Measured        time.Duration `json:"measured_ns"`
	Found           time.Duration `json:"verdict_ns"` // until all its nodes had the right verdict; 0 if never
	Printed         float64       `json:"printed_s"`  // run time in results.txt, from the menu entry
	Nodes           int           `json:"nodes"`
	Victims         []string      `json:"victims"`
	Disputed        []string      `json:"disputed"`
	Messages        int           `json:"messages"`
	FalseFailures   int           `json:"false_failures"`
	FalseSuspicions int           `json:"false_suspicions"`
	Unanimous       *float64      `json:"unanimous_s"` // from the menu entry
	// RestsOn says in case 3 how the monitor knows that the nodes have learnt of the return.
	RestsOn string `json:"rests_on,omitempty"`
}

// block matches a test case in results.txt, in the original's format: two blank lines,
// and a colon that cases 2 and 3 lack.
var block = regexp.MustCompile(`\n\n------------- Consensus Achieved --------------
([^\n]+)
Run time for detection: ((?:0|[1-9]\d*)\.(?:0|\d*[1-9])|[1-9](?:\.\d*[1-9])?e-\d\d)
Total Messages exchanged for consensus(?:: )*(0|[1-9]\d*)
False Failure Detection Count: (0|[1-9]\d*)
Total number of nodes in cluster: (0|[1-9]\d*)
`)

// originals has the original's title of each case, and the text before its number of messages. They are not taken
// from the monitor's code, which they check.
var originals = map[int]struct{ title, label string }{
	1: {"Test Case for Single Node failure", "consensus: "},
	2: {"Test Case for Simultaneous Failure", "consensus"},
	3: {"Test Case for Dead Node becomes Alive", "consensus"},
}

// readResults returns the test cases in results.txt and results.jsonl, which must agree.
func (r *run) readResults() ([]CaseResult, error) {
	text, records, err := r.cluster.Results(r.ctx)
	if err != nil {
		return nil, err
	}
	blocks := block.FindAllSubmatch(text, -1)
	if rest := block.ReplaceAll(text, nil); len(rest) > 0 {
		// The monitor may still be appending a result, so the caller tries again.
		return nil, fmt.Errorf("results.txt contains text that is not a result: %.300q", rest)
	}
	lines := bytes.SplitAfter(records, []byte("\n"))
	lines = lines[:len(lines)-1] // the last element does not end with a newline
	var cases []CaseResult
	for i := range min(len(blocks), len(lines)) {
		c, err := r.readCase(blocks[i], lines[i])
		if err != nil {
			return nil, fmt.Errorf("result %d: %w", i+1, err)
		}
		cases = append(cases, c)
	}
	return cases, nil
}

func (r *run) readCase(fields [][]byte, line []byte) (CaseResult, error) {
	var record testcase.Result
	if err := json.Unmarshal(line, &record); err != nil {
		return CaseResult{}, fmt.Errorf("results.jsonl: %w", err)
	}
	printed, err1 := strconv.ParseFloat(string(fields[2]), 64)
	messages, err2 := strconv.Atoi(string(fields[3]))
	falseFailures, err3 := strconv.Atoi(string(fields[4]))
	nodes, err4 := strconv.Atoi(string(fields[5]))
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		return CaseResult{}, fmt.Errorf("results.txt: %w", err)
	}
	c := CaseResult{
		Printed: printed, Messages: messages, FalseFailures: falseFailures, Nodes: nodes, RestsOn: record.RestsOn,
		Victims: r.named(record.Victims), Unanimous: record.Unanimous, FalseSuspicions: int(record.FalseSuspicions),
	}
	for k, o := range originals {
		if string(fields[1]) != o.title {
			continue
		}
		c.Case = k
		if want := o.label + string(fields[3]); !bytes.Contains(fields[0], []byte(want)) {
			return CaseResult{}, unmetf("results.txt lacks %q, which the original writes in case %d", want, k)
		}
	}
	if c.Case == 0 {
		return CaseResult{}, unmetf("results.txt has the unknown title %q for case %d; the expected titles are in "+
			"harness/scenario/check_case.go", fields[1], record.Case)
	}
	for _, d := range record.Disputed {
		c.Disputed = append(c.Disputed, r.nameOf(d.Node))
	}
	if c.Case != int(record.Case) || messages != int(record.Messages) || falseFailures != int(record.FalseFailures) ||
		nodes != record.Nodes || printed != record.Seconds {
		return CaseResult{}, unmetf("results.txt and results.jsonl differ: %q, %s", strings.TrimSpace(string(fields[0])),
			bytes.TrimSpace(line))
	}
	return c, nil
}

// awaitResults waits for the next result that the script has not awaited yet. Without a limit it waits well
// beyond the bound, so that a late result can be seen.
func (r *run) awaitResults(l limit) error {
	var got CaseResult
	e := r.nextResult(&got)
	patience := l.or(2*r.bound() + 30*time.Second)
	came, err := r.awaitFor(Awaited{Nodes: r.mark.names, Alive: r.mark.alive, IsCase: true, Within: patience}, e)
	row := &r.awaited[len(r.awaited)-1]
	ofNodes := r.mark.exists && (r.sightings.from == r.mark.origin() ||
		!slices.ContainsFunc(got.Victims, func(n string) bool { return r.nodes[n] != nil && r.nodes[n].accused }))
	if err == nil {
		switch began := r.sightings.began[len(r.cases)]; {
		case ofNodes:
			came.from = r.mark.origin()
		case began.at.Before(r.sightings.from.at):
			came.from = r.sightings.from
		default:
			came.from = began
		}
		var kept bool
		if got.Measured, kept = came.within(patience); kept {
			row.Took, row.From = got.Measured, ""
		}
	}
	if r.waited = row.Within; !l.given && row.Took <= r.bound() {
		row.Within = r.bound()
	}
	if err != nil && came.happened() {
		return err
	}
	if err != nil {
		return r.withMenu(err, e.what)
	}
	r.lastCase, got.Bound, got.Act = came, r.bound(), strings.Trim(came.from.name, `"`)
	if ofNodes {
		got.Act, got.Acted, got.AtRest = r.mark.String(), r.mark.names, r.mark.atRest
		if r.mark.noted {
			got.Found = r.mark.took
		}
	}
	if !slices.ContainsFunc(got.Victims, func(n string) bool { return slices.Contains(got.Acted, n) }) {
		row.Nodes = nil // the last act was about other nodes
	}
	r.cases = append(r.cases, got)
	r.folder.event(r.elapsed(), "result", got)
	r.remark(resultWord+"case %d, victims %s, %s after the action, %.1f s in results.txt, %d messages, "+
		"%d false failures",
		got.Case, orNone(got.Victims), seconds(got.Measured), got.Printed, got.Messages, got.FalseFailures)
	if len(got.Disputed) > 0 {
		r.say("the monitor has stopped waiting%s", got.heldUp())
	} else if got.RestsOn != "" {
		r.say("%s is back: %s", listed(got.Victims), got.RestsOn)
	}
	// The menu entry may come before the act (in case 3).
	passed := max(r.sinceAct(), r.cluster.Now().Sub(r.sightings.began[len(r.cases)-1].at))
	if got.Printed > (passed + r.step()).Seconds() {
		r.wrong("the monitor printed %.3f s, but only %.3f s had passed since the action and the start of the test case",
			got.Printed, passed.Seconds())
	}
	return nil
}

// nextResult returns the event of the next result that the script has not awaited yet. The event stores it in got.
func (r *run) nextResult(got *CaseResult) event {
	next, e := len(r.cases), event{what: "the monitor's result", ofMenu: true, lasting: true}
	if r.mark.alive && r.entry.kind == testcase.Revival {
		e.what = returnWait
	}
	e.holds = func() (bool, string, error) {
		switch cases, err := r.lookAtResults(); {
		case harness.Blames(err):
			return false, "", err
		case err != nil:
			return false, err.Error(), r.ctx.Err()
		case len(cases) > next:
			*got = cases[next]
			return true, "", nil
		}
		return false, "", nil
	}
	e.sighted = func() sighting {
		if results := r.sightings.results; next < len(results) {
			return results[next]
		}
		return sighting{}
	}
	return e
}

// withMenu adds what the monitor is still waiting for to the error of a wait.
func (r *run) withMenu(err error, what string) error {
	if what == returnWait {
		if count, missing := r.returnProgress(); count != "" {
			return fmt.Errorf("%w (%s%s)", err, count, missing)
		}
	}
	if text, menuErr := r.cluster.MenuOutput(r.ctx); menuErr == nil {
		return fmt.Errorf("%w (the menu's last line: %q)", err, lastLine(text))
	}
	return err
}
