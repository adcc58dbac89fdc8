package scenario

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/monitor/testcase"
)

// block matches one result in results.txt. As in the original, it begins with two newlines, and only case 1 has a
// colon before the number of messages.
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

// pollResults returns the test cases that have ended.
func (p *poller) pollResults() ([]CaseResult, error) {
	asked := p.cluster.Now()
	text, records, err := p.cluster.Results(p.ctx)
	if err != nil {
		return nil, err
	}
	cases, err := parseResults(text, records, p.names)
	if err == nil {
		p.timeline.Count(p.since(asked), timeline.Results, len(cases))
	}
	return cases, err
}

// parseResults returns the test cases in results.txt and results.jsonl, which must agree.
func parseResults(text, records []byte, names *nodeNameTable) ([]CaseResult, error) {
	blocks := block.FindAllSubmatch(text, -1)
	if rest := block.ReplaceAll(text, nil); len(rest) > 0 {
		// The monitor may still be appending a result, so the caller tries again.
		return nil, fmt.Errorf("results.txt contains text that is not a result: %.300q", rest)
	}
	lines := bytes.SplitAfter(records, []byte("\n"))
	lines = lines[:len(lines)-1] // the last element does not end with a newline
	var cases []CaseResult
	for i := range min(len(blocks), len(lines)) {
		c, err := parseCase(blocks[i], lines[i], names)
		if err != nil {
			return nil, fmt.Errorf("result %d: %w", i+1, err)
		}
		cases = append(cases, c)
	}
	return cases, nil
}

func parseCase(fields [][]byte, line []byte, names *nodeNameTable) (CaseResult, error) {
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
		Victims: names.named(record.Victims), Unanimous: record.Unanimous, FalseSuspicions: int(record.FalseSuspicions),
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
			"harness/scenario/poll_results.go", fields[1], record.Case)
	}
	for _, d := range record.Disputed {
		c.Disputed = append(c.Disputed, names.nameOf(d.Node))
	}
	if c.Case != int(record.Case) || messages != int(record.Messages) || falseFailures != int(record.FalseFailures) ||
		nodes != record.Nodes || printed != record.Seconds {
		return CaseResult{}, unmetf("results.txt and results.jsonl differ: %q, %s", strings.TrimSpace(string(fields[0])),
			bytes.TrimSpace(line))
	}
	return c, nil
}
