package testcase

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
)

// Result is the result of a test case, as stored in a line of results.jsonl. Its times, in
// fields named ..._s, are seconds since the case began. They are negative for earlier times,
// and null if there is none. In case 3 the victims are the revived nodes.
type Result struct {
	Case     Case      `json:"case"`
	Title    string    `json:"title"`
	Began    time.Time `json:"began"`
	Ended    time.Time `json:"ended"`
	Seconds  float64   `json:"seconds"`
	Protocol *string   `json:"protocol"` // null: unknown
	Settings Settings  `json:"settings"`
	Seed     *int64    `json:"seed"` // null: unknown
	Nodes    int       `json:"nodes"`

	Victims  []gossip.Address `json:"victims"`
	Verdicts []Verdict        `json:"verdicts"` // one for each victim
	Disputed []Dispute        `json:"disputed"`
	// RestsOn says in case 3 how the monitor knows that the nodes have learnt of the return.
	RestsOn string `json:"rests_on,omitempty"`

	FirstSuspicion *float64 `json:"first_suspicion_s"` // the earliest that stood until its victim's verdict
	Verdict        *float64 `json:"verdict_s"`         // the latest verdict about a victim
	Unanimous      *float64 `json:"unanimous_s"`       // when all views agree and all verdicts are given

	Messages        int64  `json:"messages"`
	Bytes           *int64 `json:"bytes"` // null: some node has not reported its traffic
	FalseFailures   int64  `json:"false_failures"`
	FalseSuspicions int64  `json:"false_suspicions"`

	// Labels are facts about the run that the monitor was given, such as its backend.
	Labels map[string]string `json:"labels,omitempty"`

	Deaf bool `json:"deaf"` // at some time during the case, the monitor heard fewer than half of the nodes
}

// Settings are the cluster's intervals, and the detection bound at the end of the case.
type Settings struct {
	Heartbeat float64 `json:"heartbeat_s"`
	Gossip    float64 `json:"gossip_s"`
	Fail      float64 `json:"fail_s"`
	Aligned   bool    `json:"aligned"`
	Bound     float64 `json:"bound_s"`
}

// Verdict says when a victim was declared failed. In case 3 it says when the node was
// declared alive again, and FirstSuspicion is nil.
type Verdict struct {
	Node           gossip.Address `json:"node"`
	Incarnation    uint32         `json:"incarnation"`
	FirstSuspicion *float64       `json:"first_suspicion_s"`
	At             float64        `json:"verdict_s"`
}

// Dispute describes a node that was silent but not declared failed when the case ended, or that did not know
// of a return.
type Dispute struct {
	Node    gossip.Address   `json:"node"`
	Verdict string           `json:"verdict"` // always "alive"
	Missing []gossip.Address `json:"missing"` // eligible observers that say it is alive
	// UnawareOf is the revived node that Node does not know of. It is empty if Node is silent.
	UnawareOf gossip.Address `json:"unaware_of,omitempty"`
}

func (r *Run) result(now time.Time, s *consensus.State, f clusterState) Result {
	since := func(t time.Time) *float64 { return new(t.Sub(r.began).Seconds()) }
	totals := s.Totals()
	res := Result{
		Case: r.kind, Title: r.kind.Title(), Began: r.began, Ended: now, Seconds: now.Sub(r.began).Seconds(),
		Settings: Settings{
			Heartbeat: r.setup.Heartbeat.Seconds(), Gossip: r.setup.Gossip.Seconds(), Fail: r.setup.Fail.Seconds(),
			Aligned: r.setup.Aligned, Bound: f.bound.Seconds(),
		},
		Seed: r.setup.Seed, Nodes: s.Len(),
		Victims: []gossip.Address{}, Verdicts: []Verdict{}, Disputed: []Dispute{},
		Messages:        totals.Messages - r.before.Messages,
		FalseFailures:   totals.FalseFailures - r.before.FalseFailures,
		FalseSuspicions: totals.FalseSuspicions - r.before.FalseSuspicions,
		Labels:          r.setup.Labels,
		Deaf:            s.DeafSince(r.began),
	}
	if r.setup.Protocol != "" {
		res.Protocol = &r.setup.Protocol
	}
	for _, n := range f.counted {
		v := Verdict{Node: n.Address, Incarnation: n.Incarnation}
		if r.kind == Revival {
			v.At = *since(n.ClearedAt)
		} else {
			v.At, v.FirstSuspicion = *since(n.FailedAt), since(n.FirstSuspicion)
			if res.FirstSuspicion == nil || *v.FirstSuspicion < *res.FirstSuspicion {
				res.FirstSuspicion = v.FirstSuspicion
			}
		}
		if res.Verdict == nil || v.At > *res.Verdict {
			res.Verdict = &v.At
		}
		res.Victims = append(res.Victims, n.Address)
		res.Verdicts = append(res.Verdicts, v)
	}
	for _, n := range f.disputed {
		reason, _ := s.Reason(n.Address)
		d := Dispute{Node: n.Address, Verdict: "alive", Missing: append([]gossip.Address{}, reason.Missing...)}
		res.Disputed = append(res.Disputed, d)
	}
	res.Disputed, res.RestsOn = append(res.Disputed, f.unaware...), f.restsOn.text(len(res.Victims))
	if at, ok := s.Unanimous(); ok {
		// Views may have been identical before the last verdict. Then the verdict's time
		// counts.
		res.Unanimous = since(at)
		if res.Verdict != nil && *res.Verdict > *res.Unanimous {
			res.Unanimous = res.Verdict
		}
	}
	if allReportTraffic(s) {
		res.Bytes = new(totals.Bytes - r.before.Bytes)
	}
	return res
}

func allReportTraffic(s *consensus.State) bool {
	for i := range s.Len() {
		if n := s.At(i); !n.TrafficReported && !n.Unheard {
			return false
		}
	}
	return true
}

const heading = "------------- Consensus Achieved --------------\n"

// colon returns what follows the label of the message count. In cases 2 and 3 the original has no colon there.
func (r Result) colon() string {
	if r.Case != Single {
		return ""
	}
	return ": "
}

// File returns the block that the original appends to results.txt, byte for byte, so that scripts which read it
// keep working. All further data goes to results.jsonl.
func (r Result) File() string {
	const block = "\n\n" + heading + `%s
Run time for detection: %s
Total Messages exchanged for consensus%s%d
False Failure Detection Count: %d
Total number of nodes in cluster: %d
`
	return fmt.Sprintf(block, r.Title, pythonFloat(r.Seconds), r.colon(), r.Messages, r.FalseFailures, r.Nodes)
}

// Terminal returns the block that the original prints. Python's print puts an additional
// space between a label and its value.
func (r Result) Terminal() string {
	const block = heading + `Run time for detection:  %s
Total Messages exchanged for consensus%s %d
False Failure Detection Count:  %d
`
	return fmt.Sprintf(block, pythonFloat(r.Seconds), r.colon(), r.Messages, r.FalseFailures)
}

// Line returns the result as a line of results.jsonl, with its newline.
func (r Result) Line() ([]byte, error) {
	b, err := json.Marshal(r)
	if err != nil {
		return nil, fmt.Errorf("encode result of case %d: %w", r.Case, err)
	}
	return append(b, '\n'), nil
}

// pythonFloat formats v like Python's str: the shortest text that reads back as the same
// number, with a point or an exponent.
func pythonFloat(v float64) string {
	if v > 0 && v < 1e-4 {
		return strconv.FormatFloat(v, 'e', -1, 64)
	}
	s := strconv.FormatFloat(v, 'f', -1, 64)
	if !strings.Contains(s, ".") {
		s += ".0"
	}
	return s
}
