package core

import (
	"fmt"
	"strings"
	"time"

	"gossiprpc/internal/machine"
	"gossiprpc/monitor/testcase"
)

// resultFile is a file that each result is appended to. Only one write is under way at a time, so
// that the blocks stay in order. A failed write is retried.
type resultFile struct {
	file  string
	block func(testcase.Result) ([]byte, error)

	// written is the number of results at the front of Core.queue that are already in the file.
	written int
	// writeID is the ID of the pending write, or 0 if there is none.
	writeID uint64
	// delayReason tells people why results are not written yet. It is empty if nothing is delayed.
	delayReason string
	// backoff is the current delay between retries.
	backoff time.Duration
	// next is when to retry a failed write, or to report a slow one. It is zero if neither is due.
	next time.Time
}

const (
	// slowWrite is the time after which an unfinished write is reported.
	slowWrite  = 5 * time.Second
	firstRetry = 5 * time.Second
	// maxRetry is the limit up to which the retry delay doubles.
	maxRetry = time.Minute
)

// newResultFiles returns the two result files. results.txt has exactly the Python original's format, so that scripts
// which read it keep working. All additional data goes to results.jsonl.
func newResultFiles(results string) [2]*resultFile {
	text := func(r testcase.Result) ([]byte, error) { return []byte(r.File()), nil }
	return [2]*resultFile{{file: results, block: text}, {file: Records(results), block: testcase.Result.Line}}
}

// advance starts the next write or a retry if it is due, or reports a slow write.
func (c *Core) advance(now time.Time, f *resultFile) {
	switch {
	case now.Before(f.next):
	case f.writeID != 0 && !f.next.IsZero():
		f.next = time.Time{}
		c.noteDelay(now, f, fmt.Sprintf("the write has not finished after %v", slowWrite))
	case f.writeID == 0 && f.written < len(c.queue) && c.queue[f.written].lookupID == 0:
		f.next = time.Time{}
		if f.delayReason == "" {
			f.next = now.Add(slowWrite)
		}
		f.writeID = c.write(now, f, c.queue[f.written].result)
	}
}

// write appends a result to a file. It returns the ID of the write.
func (c *Core) write(now time.Time, f *resultFile, r testcase.Result) uint64 {
	block, err := f.block(r)
	if err != nil { // the file will lack this result
		c.say(now, fmt.Sprintf("%s: %v", f.file, err))
	}
	id := c.nextID()
	c.emit(machine.Write{ID: id, File: f.file, Append: true, Data: block})
	return id
}

// appended handles the end of a write to a result file. It returns false if ev belongs to another write.
func (c *Core) appended(now time.Time, ev machine.Written) bool {
	for _, f := range c.resultFiles {
		if f.writeID == 0 || f.writeID != ev.ID {
			continue
		}
		f.writeID, f.next = 0, time.Time{}
		if ev.Error != "" {
			f.backoff = min(max(firstRetry, 2*f.backoff), maxRetry)
			f.next = now.Add(f.backoff)
			c.noteDelay(now, f, "trying again: "+ev.Error)
			return true
		}
		f.written++
		f.backoff = 0
		if f.delayReason != "" && f.written == len(c.queue) {
			f.delayReason = ""
			c.say(now, f.file+": all results are written")
		}
		return true
	}
	return false
}

// noteDelay records why results are not written to a file yet.
func (c *Core) noteDelay(now time.Time, f *resultFile, why string) {
	if f.delayReason == "" {
		c.note(now, fmt.Sprintf("%s: not written, %s", f.file, short(why)))
	}
	f.delayReason = why
}

// say prints a line and notes it in the event log.
func (c *Core) say(now time.Time, text string) {
	c.note(now, text)
	c.printf("%s\n", text)
}

// unwritten says which files lack results, and why. It returns "" if there are none.
func (c *Core) unwritten() string {
	var texts []string
	for _, f := range c.resultFiles {
		if f.delayReason != "" {
			texts = append(texts,
				fmt.Sprintf("%s: %d not written yet, %s", f.file, len(c.queue)-f.written, short(f.delayReason)))
		}
	}
	return strings.Join(texts, "; ")
}
