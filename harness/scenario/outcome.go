package scenario

import (
	"fmt"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/monitor/testcase"
)

// Outcome is the result of a run.
type Outcome struct {
	Name     string          `json:"name"` // of the script
	Verdict  harness.Verdict `json:"verdict"`
	Reasons  []string        `json:"reasons"` // why the run did not pass
	Protocol string          `json:"protocol"`
	Nodes    int             `json:"nodes"`
	Speed    float64         `json:"speed"`
	// Freshness says from when a relayed heartbeat counted: "arrival" or "emission".
	Freshness string        `json:"freshness"`
	Seed      uint64        `json:"seed"`
	Backend   string        `json:"backend"`
	Cases     []CaseResult  `json:"cases"`
	Took      time.Duration `json:"took_ns"` // on the cluster's clock
	Folder    string        `json:"folder"`
	// Version is that of the program that made the run. Runs from before 1.0 have none.
	Version string `json:"version,omitempty"`
	// Began and Ended are the times of the run on the wall clock, with the start and the removal of its cluster.
	Began time.Time `json:"-"`
	Ended time.Time `json:"-"`
	// Awaited has the test cases and verdicts that the script has waited for.
	Awaited []Awaited `json:"awaited,omitempty"`
	// Rules has the options added to the protocol, as they appear in a detector's name: "+emission+phi:2".
	Rules string `json:"rules,omitempty"`
	// Unusual has the intervals and faults that differ from the defaults, such as "fail 30s, loss 0.1".
	Unusual string `json:"unusual,omitempty"`
	// Judge says whose verdicts count: "monitor" or "nodes". It is empty if no cluster has started.
	Judge string `json:"judge,omitempty"`
	// Caveat names a fault that the backend could inject only in a weaker form, if there is one.
	Caveat string `json:"caveat,omitempty"`
	// Checks has the result of each rule of the protocol and the consensus, if the script has "expect rules".
	Checks []RuleCheck `json:"checks,omitempty"`
	// Notes has remarks that do not change the verdict, such as a rule that found nothing to examine.
	Notes []string `json:"notes,omitempty"`
	// Defect describes a bug that the checks found in a user's detector, if the detector could run in spite of it.
	Defect string `json:"defect,omitempty"`
	// Measures has the metrics of the run, by the names in [history.Measures].
	Measures map[string]float64 `json:"measures,omitempty"`
	History  history.History    `json:"-"`
}

// CaseResult is the result of a test case. It combines the monitor's report with the
// harness's own measurements.
type CaseResult struct {
	Case     int           `json:"case"`
	Act      string        `json:"act"`      // what was done, such as "kill node8"
	Acted    []string      `json:"acted"`    // the nodes that Act names
	AtRest   bool          `json:"at_rest"`  // the cluster had settled before Act
	Bound    time.Duration `json:"bound_ns"` // time within which the case had to end
	Measured time.Duration `json:"measured_ns"`
	// Found is the time from Act until all its nodes had the right verdict, or 0 if they never had.
	Found           time.Duration `json:"verdict_ns"`
	Printed         float64       `json:"printed_s"` // run time in results.txt, from the menu entry
	Nodes           int           `json:"nodes"`
	Victims         []string      `json:"victims"`
	Disputed        []string      `json:"disputed"`
	Messages        int           `json:"messages"`
	FalseFailures   int           `json:"false_failures"`
	FalseSuspicions int           `json:"false_suspicions"`
	// Unanimous is the time from the menu entry until all observers agreed, or nil.
	Unanimous *float64 `json:"unanimous_s"`
	// RestsOn says in case 3 how the monitor knows that the nodes have learnt of the return.
	RestsOn string `json:"rests_on,omitempty"`
}

func (c CaseResult) printed() time.Duration { return time.Duration(c.Printed * float64(time.Second)) }

// heldUp names the nodes that made the case run until its time limit. The text continues a message about the case,
// and is empty if there are no such nodes.
func (c CaseResult) heldUp() string {
	if len(c.Disputed) == 0 {
		return ""
	}
	nodes := strings.Join(few(c.Disputed), " ")
	if c.Case == int(testcase.Revival) {
		return fmt.Sprintf("; %s never reported the return of %s", nodes, listed(c.Victims))
	}
	return fmt.Sprintf("; %s fell silent without being declared failed", nodes)
}

// Awaited is a row of the run's table: a test case or a verdict that the script has waited for, and the result.
type Awaited struct {
	Nodes  []string      `json:"nodes"`     // empty if no kill or restart explains a test case
	Alive  bool          `json:"alive"`     // the nodes had to be declared alive, not dead
	Within time.Duration `json:"within_ns"` // the script's limit
	IsCase bool          `json:"is_case"`   // the script waited for a result in results.txt
	Came   bool          `json:"came"`      // it came within the limit
	Took   time.Duration `json:"took_ns"`   // valid only if Came
	// From names the command from which Within and Took count. It is empty if that is the nodes' own fault or return.
	From string `json:"from,omitempty"`
	// Already is true if the verdict was given before that command.
	Already bool `json:"already,omitempty"`
	// Left is true if the nodes have left the cluster by themselves, so that the others must notice that.
	Left bool `json:"left,omitempty"`
	// Verdict is the row's own result. For a test case, it includes the lines that expect something of that case.
	Verdict harness.Verdict `json:"verdict"`
}

// Expected describes what the script has waited for, as in "node7 node8 failed within 33 s".
func (a Awaited) Expected() string {
	if len(a.Nodes) == 0 {
		return "a result"
	}
	limit := strings.Replace(seconds(a.Within), ".0 s", " s", 1) // so that the table of all cases fits 80 columns
	if a.From != "" {
		limit += " of " + a.From
	}
	return listed(a.Nodes) + " " + a.state() + " within " + limit
}

func (a Awaited) state() string {
	if a.Left {
		return "gone"
	}
	return state(a.Alive)
}
