package core

import (
	"cmp"
	"math"
	"strings"
	"time"

	"gossiprpc/internal/machine"
	"gossiprpc/monitor/testcase"
)

// queuedResult is a result that still has to be printed, or written to one of the two files.
type queuedResult struct {
	result testcase.Result
	// lookupID is the ID of the protocol lookup that the result waits for, or 0 if it waits for none.
	lookupID uint64
}

// maxQueued limits the number of results that wait to be written.
const maxQueued = 1000

// finish queues a result. If the queue is full, it prints and logs the result, but does not
// write it to the files.
func (c *Core) finish(now time.Time, q queuedResult) {
	if len(c.queue) == maxQueued {
		c.emit(machine.Log{Level: machine.Warn, Text: "result not written to the files: too many results are waiting", Fields: []machine.Field{
			{Key: "block", Value: q.result.File()},
		}})
		c.printResult(q.result, nil)
		c.dropped++
		return
	}
	c.queue = append(c.queue, q)
	c.deliver(now)
}

// deliver writes and prints the queued results that are ready.
func (c *Core) deliver(now time.Time) {
	for _, f := range c.resultFiles {
		c.advance(now, f)
	}
	for c.printed < len(c.queue) && c.queue[c.printed].lookupID == 0 {
		failures, known := c.outcome(c.printed)
		if !known {
			break
		}
		c.printed++
		c.printResult(c.queue[c.printed-1].result, failures)
	}
	everywhere := min(c.resultFiles[0].written, c.resultFiles[1].written)
	c.queue = c.queue[everywhere:]
	c.printed -= everywhere
	for _, f := range c.resultFiles {
		f.written -= everywhere
	}
}

// outcome returns the reasons why the i-th queued result is not in the files yet. known is false until each file
// either has the result or has a reason for the delay.
func (c *Core) outcome(i int) (failures []string, known bool) {
	for _, f := range c.resultFiles {
		switch {
		case f.written > i:
		case f.delayReason == "":
			return nil, false
		default:
			failures = append(failures, f.delayReason)
		}
	}
	return failures, true
}

// writeAll starts the writes of all queued results at once. It is called when the process ends.
func (c *Core) writeAll(now time.Time) {
	for _, f := range c.resultFiles {
		for i, q := range c.queue[f.written:] {
			if i > 0 || f.writeID == 0 {
				c.write(now, f, q.result)
			}
		}
	}
	c.queue, c.printed, c.resultFiles = nil, 0, newResultFiles(c.config.Results)
}

// printResult prints a result. If it could not be written to the files yet, failures has the reasons.
func (c *Core) printResult(r testcase.Result, failures []string) {
	c.printf("%s", r.Terminal())
	verdict := "failed"
	if r.Case == testcase.Revival {
		verdict = "alive"
		verb := "is"
		if len(r.Victims) > 1 {
			verb = "are"
		}
		c.printf("%s %s back: %s\n", few(r.Victims), verb, r.RestsOn)
	}
	for _, v := range r.Verdicts {
		if v.At <= 0 {
			c.printf("%s was declared %s %.1f s before the entry at the menu; the run time counts from that entry\n",
				v.Node, verdict, math.Abs(v.At))
		}
	}
	for _, d := range r.Disputed {
		if d.UnawareOf != "" {
			c.printf("disputed: %s does not know that %s is back\n", d.Node, d.UnawareOf)
			continue
		}
		by := cmp.Or(few(d.Missing), "nobody")
		c.printf("disputed: %s is silent but not declared failed: not suspected by %s\n", d.Node, by)
	}
	if len(failures) > 0 {
		c.printf("this result is not written yet, %s\n", strings.Join(failures, "; "))
	}
	c.prompt()
}

const recordsEnding = ".jsonl"

// Records returns the path of results.jsonl, which lies beside results.txt.
func Records(results string) string {
	if dot := strings.LastIndexByte(results, '.'); dot > strings.LastIndexAny(results, `/\`) {
		results = results[:dot]
	}
	return results + recordsEnding
}
