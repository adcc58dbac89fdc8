// Package check tests one node that a user wrote. It climbs a ladder of seven steps, and explains the
// first one that fails: what was expected, what came, and what the likely mistake is.
//
// In steps 1 to 6 the program runs alone, and the check plays the monitor, the provider and the peers.
// In step 7 whole clusters of the program run the three test cases.
package check

// FormatVersion is the version of the JSON form of a [Report]. Later versions may add members without
// raising it.
const FormatVersion = 1

// Report is the result of a check.
type Report struct {
	Version  int    `json:"version"`           // FormatVersion
	Command  string `json:"command"`           // as the user gave it
	Protocol string `json:"protocol"`          // random, rr, scrr or brr
	Seed     uint64 `json:"seed"`              // repeats the check
	Folder   string `json:"folder"`            // has the program's output and all messages
	Steps    []Step `json:"steps"`             // always all steps, in order
	Problem  string `json:"problem,omitempty"` // why the check has ended without a clear result
}

// Reached returns the number of steps that the program has passed.
func (r Report) Reached() int {
	for i, s := range r.Steps {
		if s.Status != Pass {
			return i
		}
	}
	return len(r.Steps)
}

// Failed returns the step that has failed, or nil.
func (r Report) Failed() *Step {
	for i := range r.Steps {
		if r.Steps[i].Status == Fail {
			return &r.Steps[i]
		}
	}
	return nil
}

// Status is the result of a step.
type Status string

// The statuses.
const (
	Pass       Status = "pass"
	Fail       Status = "fail"
	NotReached Status = "not reached"
)

// Step is one step of the ladder. A step that has failed has an explanation.
type Step struct {
	Number  int     `json:"number"` // counted from 1
	Title   string  `json:"title"`
	Status  Status  `json:"status"`
	Seconds float64 `json:"seconds"` // how long the step took

	Explanation *Explanation `json:"explanation,omitempty"`
}

// Explanation says why a step has failed. All texts are plain text. Only Came, Messages and Output repeat
// what the program has printed or sent.
type Explanation struct {
	Expected string   `json:"expected"`
	Came     string   `json:"came"`
	Hint     string   `json:"hint,omitempty"`     // the likely mistake
	Messages []string `json:"messages,omitempty"` // the last ones, in short
	Output   string   `json:"output,omitempty"`   // the program's last lines
	Run      string   `json:"run,omitempty"`      // folder of the failed run in step 7, for gossiprpc open
}
