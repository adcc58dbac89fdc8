// Package viewer has the web page that shows a cluster: its assets, and the stream of events that
// the page reads. docs/API.md introduces the stream, and testdata/kinds.jsonl has a
// line of each kind.
//
// This package turns events and their times into lines of JSON. The events come from monitor/feed
// and harness/internal/replay/webfeed, which read a monitor, a flight record or a simulation. Simulations also run in
// browsers, so files that need net/http have a build tag that excludes js. With them a visitor
// would download twice as much.
package viewer

import (
	"encoding/json"
	"fmt"
	"strconv"
	"time"
)

// Version is the version of the stream's format, which its [Run] event carries. Readers skip
// unknown kinds and fields. The version rises only for changes that such readers cannot handle.
const Version = 1

// Event is a line of the stream. Events refer to nodes by their indices, which [Stream.Node]
// assigns. Times and intervals are in seconds. Most fields with a zero value are left out of the
// line.
type Event interface{ kind() string }

type (
	// Run describes the run. It is the first event.
	Run struct {
		Version   int     `json:"version"`
		Source    Source  `json:"source"`
		Protocol  string  `json:"protocol"` // empty: unknown
		Heartbeat float64 `json:"heartbeat"`
		Gossip    float64 `json:"gossip"`
		Fail      float64 `json:"fail"` // T_fail
		Freshness string  `json:"freshness,omitempty"`
		Aligned   bool    `json:"aligned"`
		Speed     float64 `json:"speed"` // divides the original's intervals
		Backend   string  `json:"backend,omitempty"`
		Seed      uint64  `json:"seed,omitempty"`
		Bound     float64 `json:"bound"` // the detection bound for one death
		Start     string  `json:"start"` // of the run, RFC 3339
		Messages  bool    `json:"messages"`
		Script    string  `json:"script,omitempty"`
		Name      string  `json:"name,omitempty"` // title of the run
		Note      string  `json:"note,omitempty"` // what readers must know about the origin
		Rules     Rules   `json:"rules,omitzero"`
		Alone     bool    `json:"alone,omitempty"` // there is no monitor: cells and verdicts are the nodes' own
		// Ahead is true if the events come faster than their times say. A page then plays them.
		Ahead bool `json:"ahead,omitempty"`
		// Faults says how complete the stream's [Faults] events are. It is empty if the source knows of no faults.
		Faults FaultCoverage `json:"faults,omitempty"`
		// Votes is true if there is no monitor and the nodes vote. Their opinions then follow from unanswered calls.
		Votes bool `json:"votes,omitempty"`
		// Blind is true if the suspicions that came before the verdicts were not recorded.
		Blind bool `json:"blind,omitempty"`
		// Adaptive is true if the nodes learn their timeouts, so that T_fail does not tell when a suspicion is due.
		Adaptive bool `json:"adaptive,omitempty"`
		// Polled is true if the source asks its monitor once a second. A change then has the time of the next answer.
		Polled bool `json:"polled,omitempty"`
		// Python names the nodes that run a Python program. They have no flight records. It is a pointer so that
		// Run stays comparable.
		Python *[]string `json:"python,omitempty"`
	}
	// Settings are the settings that the nodes have reported. They replace those in Run.
	Settings struct {
		Protocol  string  `json:"protocol"` // "mixed" if the nodes run several protocols
		Rules     Rules   `json:"rules,omitzero"`
		Heartbeat float64 `json:"heartbeat"`
		Gossip    float64 `json:"gossip"`
		Fail      float64 `json:"fail"`
		Bound     float64 `json:"bound"`
	}
	// Node introduces a node, or changes its name or its place in the ring.
	Node struct {
		Index   int    `json:"i"`
		Name    string `json:"name"`
		Address string `json:"address"`
		Ring    int    `json:"ring"` // from 0, in the order that rr, brr and scrr use
	}
	// Machines lists the machines that run the nodes. A later list replaces it.
	Machines struct {
		Machines []Machine `json:"machines"`
	}
	// Gone reports that the monitor was told to forget a node.
	Gone struct {
		Node int `json:"node"`
	}
	// Start reports that a process has started without any state. For the monitor, all cells,
	// voices and verdicts are void. For a node, everything that it has heard is void.
	Start struct {
		Who  string `json:"who"` // monitor, provider, or a node's name
		Node *int   `json:"node,omitempty"`
		Life int    `json:"life"` // number of the process's starts, from 1
	}
	// Act is an action of the harness or of a person.
	Act struct {
		// What is the kind of action. On processes: kill, interrupt, leave, restart, pause, resume or add. On the whole
		// network: partition, loss or heal. On links: cut, drop (a share of the messages), calls or mend. The rest are
		// menu, other (see Command), undo (the previous action was refused), and mark for a note on the timeline.
		What  string `json:"what"`
		Nodes []int  `json:"nodes,omitempty"`
		Text  string `json:"text,omitempty"`
		// Verb refines What. A kill can be "unplug", and a heal can be "reunite", which ends only the partition.
		Verb string `json:"verb,omitempty"`
		// Command is the script's line.
		Command string `json:"command,omitempty"`
		// From and To name the processes at the ends of the links.
		From []string `json:"from,omitempty"`
		To   []string `json:"to,omitempty"`
	}
	// Faults lists all faults in force, and replaces the earlier list. It comes just before the [Act] that causes it.
	Faults struct {
		// Down has the processes that do not run, by name. Each is killed, unplugged, paused or left.
		Down map[string]string `json:"down,omitempty"`
		// Groups has the groups that a partition cuts off. All other processes form one more group.
		Groups [][]string `json:"groups,omitempty"`
		Links  []Link     `json:"links,omitempty"`
		// Loss is the fraction of all messages between nodes that is lost.
		Loss float64 `json:"loss,omitempty"`
	}
	// Handover reports that the script has ended, and the user controls the cluster. Later faults are not reported.
	Handover struct{}
	// Groups lists the groups of the partition that begins next, if it has several. Processes are
	// listed by name, because the monitor can be one of them.
	Groups struct {
		Groups [][]string `json:"groups"`
	}
	// Send reports that a call to a node has started.
	Send struct {
		ID      uint64 `json:"id"` // of the call, unique in this stream
		From    int    `json:"from"`
		To      int    `json:"to"`
		Message string `json:"m"`
		Round   int64  `json:"round,omitempty"`
		// Scheduled is true for the call that the protocol's schedule prescribes for this round.
		Scheduled bool `json:"scheduled,omitempty"`
	}
	// CallEnd reports the outcome of a call.
	CallEnd struct {
		ID  uint64  `json:"id"`
		How Outcome `json:"how"`
	}
	// Heard reports what a node has learnt about others from a message. The slices have the same
	// length and order. The library also counts a member as heard while nobody accuses it, so its
	// events do not show when or from whom a node had a sign of life.
	Heard struct {
		Node       int       `json:"node"`
		Via        int       `json:"via"`         // sender; the node itself: known from the start
		Message    string    `json:"m,omitempty"` // kind of the message
		Of         []int     `json:"of"`
		Beat       []int32   `json:"beat"`
		Generation []int32   `json:"gen,omitempty"`     // 0: unchanged; left out: all are unchanged
		Renewed    []int     `json:"renewed,omitempty"` // 1: a sign of life; left out: all are
		Age        []float64 `json:"age,omitempty"`     // age of the news; left out: all are new
	}
	// Opinion reports that a node has changed its own opinion of another node.
	Opinion struct {
		Node    int    `json:"node"`
		Of      int    `json:"of"`
		Suspect bool   `json:"suspect"`
		Why     string `json:"why"`
	}
	// Decision reports that a node which decides by itself has declared another one failed, or has
	// withdrawn that. The monitor's verdict may differ. The first one of a node's life is about the node
	// itself, and says that it decides.
	Decision struct {
		Node   int  `json:"node"`
		Of     int  `json:"of"`
		Failed bool `json:"failed"`
	}
	// Status reports a change in the view of a node that has no monitor. The cluster's verdicts follow from these.
	Status struct {
		Node   int    `json:"node"`
		Of     int    `json:"of"`
		Status string `json:"status"` // alive, suspected, failed, left or unknown
	}
	// Note reports how a node's detector explains its opinion of another node.
	Note struct {
		Node int    `json:"node"`
		Of   int    `json:"of"`
		Text string `json:"text"`
	}
	// Beat is a heartbeat that the monitor has accepted.
	Beat struct {
		Node int `json:"node"`
		// Age is how long before this event the heartbeat arrived.
		Age float64 `json:"age,omitempty"`
	}
	// Cell reports a change in the monitor's suspect matrix.
	Cell struct {
		By      int  `json:"by"`
		Of      int  `json:"of"`
		Suspect bool `json:"suspect"`
	}
	// Row replaces an observer's whole row of the matrix.
	Row struct {
		By      int   `json:"by"`
		Suspect []int `json:"suspect"` // the suspected nodes; it suspects no others
	}
	// Voice reports whether an observer's opinion counts.
	Voice struct {
		Node     int  `json:"node"`
		Eligible bool `json:"eligible"`
	}
	// Trouble is what keeps a node from taking part, as reported by the node.
	Trouble struct {
		Node int    `json:"node"`
		Text string `json:"text"` // empty: nothing any more
	}
	// Verdict reports that the monitor has declared a node failed, or has withdrawn that. Without a monitor, a
	// node has failed when all nodes that have a [Voice] and know of it have given it up.
	Verdict struct {
		Node   int   `json:"node"`
		Failed bool  `json:"failed"`
		By     []int `json:"by"`              // suspecting observers; if withdrawn: the others
		False  bool  `json:"false,omitempty"` // the withdrawn verdict was wrong
		// Forgotten is true if the verdict ends because no node with a Voice knows of the node any more.
		Forgotten bool `json:"forgotten,omitempty"`
	}
	// Deaf reports whether the monitor hears too little to judge.
	Deaf struct {
		Text string `json:"text"` // empty: it hears enough
	}
	// Away begins or ends a gap, in which the source has no news from its monitor. The changes during the gap follow
	// at the instant of its end.
	Away struct {
		Text string `json:"text"` // the reason; empty: the gap ends
	}
	// Case is a step of a test case.
	Case struct {
		Number  int             `json:"n"`
		What    CaseStep        `json:"what"`
		Waiting string          `json:"waiting,omitempty"`
		Returns []Return        `json:"returns,omitempty"` // while case 3 waits
		Result  json.RawMessage `json:"result,omitempty"`  // as in results.jsonl
	}
	// Log is a message for the page's log.
	Log struct {
		Who  string `json:"who"`
		Text string `json:"text"`
	}
	// EndOfRun is the last event of a run that has ended.
	EndOfRun struct {
		Verdict  string   `json:"verdict"` // pass, fail or unknown; empty: not judged
		Text     string   `json:"text,omitempty"`
		Measures []Figure `json:"measures,omitempty"`
		// Notes has remarks that do not change the verdict, such as a check that the script has left out.
		Notes []string `json:"notes,omitempty"`
	}
)

// Link is a fault in one direction between two processes.
type Link struct {
	From  string  `json:"from"`
	To    string  `json:"to"`
	Loss  float64 `json:"loss,omitempty"`  // fraction of the messages; 1: the link is cut
	Calls string  `json:"calls,omitempty"` // what happens to calls, but not to responses: drop, refuse or hang
}

// FaultCoverage says which faults a stream reports.
type FaultCoverage string

// The coverages. Earlier releases did not record all kinds of action.
const (
	AllFaults  FaultCoverage = "all"
	SomeFaults FaultCoverage = "some"
)

// Return says which nodes know that a failed node is back.
type Return struct {
	Node    int   `json:"node"`
	Aware   []int `json:"aware"`
	Unaware []int `json:"unaware"`
}

// Figure is a measure of a whole run, as a text for people.
type Figure struct {
	Title string `json:"title"`
	Value string `json:"value"`
}

// Machine is a computer, or a group of nodes that a script treats like a computer.
type Machine struct {
	Name  string `json:"name"`
	Nodes []int  `json:"nodes"`
}

// Source is the kind of process that a stream comes from.
type Source string

// The sources.
const (
	Live      Source = "live"
	Recorded  Source = "record"
	Simulated Source = "sim"
	Monitored Source = "monitor"
)

// Outcome is how a call ended.
type Outcome string

// The outcomes.
const (
	OK      Outcome = "ok"
	Refused Outcome = "refused" // or not reached for another reason
	Timeout Outcome = "timeout"
	Fault   Outcome = "fault"
)

// CaseStep is the step that a [Case] reports.
type CaseStep string

// The steps.
const (
	CaseBegins    CaseStep = "begin"
	CaseWaits     CaseStep = "waiting"
	CaseEnds      CaseStep = "end"
	CaseCancelled CaseStep = "cancel"
)

func (Run) kind() string      { return "run" }
func (Settings) kind() string { return "settings" }
func (Node) kind() string     { return "node" }
func (Machines) kind() string { return "machines" }
func (Gone) kind() string     { return "gone" }
func (Start) kind() string    { return "start" }
func (Act) kind() string      { return "act" }
func (Faults) kind() string   { return "faults" }
func (Handover) kind() string { return "handover" }
func (Status) kind() string   { return "status" }
func (Groups) kind() string   { return "groups" }
func (Send) kind() string     { return "send" }
func (CallEnd) kind() string  { return "end" }
func (Away) kind() string     { return "away" }
func (Heard) kind() string    { return "heard" }
func (Opinion) kind() string  { return "opinion" }
func (Decision) kind() string { return "decision" }
func (Note) kind() string     { return "note" }
func (Beat) kind() string     { return "beat" }
func (Cell) kind() string     { return "cell" }
func (Row) kind() string      { return "row" }
func (Voice) kind() string    { return "voice" }
func (Trouble) kind() string  { return "trouble" }
func (Verdict) kind() string  { return "verdict" }
func (Deaf) kind() string     { return "deaf" }
func (Case) kind() string     { return "case" }
func (Log) kind() string      { return "log" }
func (EndOfRun) kind() string { return "end-of-run" }

// AppendLine appends an event as a line of the stream, with a newline. Times have a resolution of
// one microsecond.
func AppendLine(b []byte, at time.Duration, e Event) ([]byte, error) {
	fields, err := json.Marshal(e)
	if err != nil {
		return b, fmt.Errorf("event %s at %v: %w", e.kind(), at, err)
	}
	b = append(b, `{"t":`...)
	b = strconv.AppendFloat(b, Seconds(at), 'f', -1, 64)
	b = append(b, `,"k":"`...)
	b = append(b, e.kind()...)
	b = append(b, '"')
	if len(fields) > len("{}") {
		b = append(b, ',')
	}
	b = append(b, fields[1:]...)
	return append(b, '\n'), nil
}

// Seconds converts a duration to the stream's format.
func Seconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1e6 }

// Rules describe a protocol, so that the page needs no list of them. In the texts, {heartbeat}, {gossip}
// and {fail} stand for the run's intervals.
type Rules struct {
	Title    string `json:"title"`
	Suspects string `json:"suspects"`        // completes "An observer suspects a node ..."
	Sends    string `json:"sends,omitempty"` // completes "Each node ..."; only with Own
	// Own is true for a detector with messages and timers of its own. It has no gossip rounds.
	Own bool `json:"own,omitempty"`
}
