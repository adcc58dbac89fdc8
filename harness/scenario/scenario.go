// Package scenario tests a failure detector with a script. A script starts a cluster, injects faults, and states
// which nodes must be declared failed:
//
//	cluster 8 rr
//	await joined
//	kill node8
//	await dead node8
//	expect alive others
//
// To run one, start from [DefaultOptions], choose a backend such as [gossiprpc/harness/sim.Backend], and call [Run].
// The [Outcome] says pass, fail or unknown, and names a folder with the logs, events and results.
//
// [Words] describes the script's commands. A [Session] runs them one at a time, and [Rehearse] checks a script
// without starting real processes.
package scenario

import (
	"cmp"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/choice"
	"gossiprpc/harness/exam"
	"gossiprpc/harness/history"
	"gossiprpc/internal/plaintext"
)

// Scenarios are the scripts that the project ships, under scenarios/.
//
//go:embed scenarios/*.txt
var Scenarios embed.FS

// Options say how to run a script.
type Options struct {
	Backend  harness.Backend
	Protocol string  // $PROTOCOL: a detector such as "rr", "swim" or "brr+phi"
	Nodes    int     // $NODES; $LAST is the last node's name, $LAST2 the one before it, $LAST3 the next
	Speed    float64 // divides all intervals; 1 is the original's pace
	// Chosen is the detector that Protocol names, if the caller has it. The cluster line then need not look for it.
	Chosen *choice.Detector
	// Timing replaces the intervals of the protocol, before Speed divides them. Zero fields keep the default.
	Timing protocol.Timing
	// Freshness decides whether a relayed heartbeat counts from its arrival or from its emission.
	Freshness protocol.Freshness
	Detector  detector.Settings
	Agree     bool   // the nodes also vote on who has failed, in addition to the monitor
	Alone     bool   // there is no monitor and no provider, and the nodes' own verdicts count
	Key       string // authenticates and encrypts all calls: see [harness.ClusterSpec.Key]
	Power     bool   // kill ends nodes together with their machines, as unplug does
	Explain   bool   // report progress as a summary of who suspects whom, instead of each step
	Begin     Begin  // $BEGIN; if empty, AtRest up to 32 nodes and JustJoined above
	Seed      uint64 // for the nodes' random sources; if 0, a random one (see Outcome.Seed)
	Runs      string // parent folder of the run's folder
	Progress  Progress
	Loss      float64 // fraction of the messages between nodes that are lost from the start
	// Variables are more variables for the script, by their names. Optional.
	Variables map[string]string
	// Adjust changes the cluster that the script's cluster line describes. Optional.
	Adjust func(*harness.ClusterSpec)
	// Name is the name of a [Session], which becomes part of its folder's name.
	// The default is "lab".
	Name string
	// Unrecorded turns off flight records, which grow for as long as the cluster runs.
	Unrecorded bool
	// Opened is called with the run's folder before anything else happens. Optional.
	Opened func(folder string)
	// Diary receives each line of the run's events.jsonl. Optional.
	Diary func(line []byte)
	// Hold is called with the verdict when the script has ended. The cluster runs until Hold returns. Optional.
	Hold func(c harness.Cluster, v harness.Verdict, reasons []string)
}

// DefaultOptions returns options for 8 nodes of scrr with the original's timing. The
// caller must choose the backend.
func DefaultOptions() Options {
	return Options{Protocol: "scrr", Nodes: 8, Speed: 1, Runs: "runs", Progress: Silent{}}
}

// Validate returns an error for the first invalid option.
func (o Options) Validate() error {
	switch {
	case o.Backend == nil:
		return errors.New("no backend")
	case o.Speed < 0.01 || o.Speed > 100:
		return fmt.Errorf("SPEED %g: want 0.01 to 100", o.Speed)
	case o.Nodes < 1:
		return fmt.Errorf("NODES %d: want 1 or more", o.Nodes)
	case o.begin() != AtRest && o.begin() != JustJoined:
		return fmt.Errorf("BEGIN %s: want %s or %s", o.Begin, JustJoined, AtRest)
	case o.Runs == "":
		return errors.New("no folder for runs")
	case o.Progress == nil:
		return errors.New("no progress")
	}
	return nil
}

// Outcome is the result of a run.
type Outcome struct {
	Name     string          `json:"name"` // of the script
	Verdict  harness.Verdict `json:"verdict"`
	Reasons  []string        `json:"reasons"` // why the run did not pass
	Protocol string          `json:"protocol"`
	Nodes    int             `json:"nodes"`
	Speed    float64         `json:"speed"`
	// Freshness is the rule that the nodes used.
	Freshness string        `json:"freshness"`
	Seed      uint64        `json:"seed"`
	Backend   string        `json:"backend"`
	Cases     []CaseResult  `json:"cases"`
	Took      time.Duration `json:"took_ns"` // on the cluster's clock
	Folder    string        `json:"folder"`
	// Began and Ended are the times of the run on the wall clock, with the start and the removal of its cluster.
	Began time.Time `json:"-"`
	Ended time.Time `json:"-"`
	// Awaited has the test cases and verdicts that the script has waited for.
	Awaited []Awaited `json:"awaited,omitempty"`
	// Rules has the options added to the protocol, as they appear in a detector's name: "+emission+phi:2".
	Rules string `json:"rules,omitempty"`
	// Unusual has the intervals and faults that differ from the defaults, such as "fail 30s, loss 0.1".
	Unusual string `json:"unusual,omitempty"`
	// Judge says whose verdicts count: "monitor" or "nodes".
	Judge string `json:"judge,omitempty"`
	// Caveat names a fault that the backend could inject only in a weaker form, if there is one.
	Caveat string `json:"caveat,omitempty"`
	// Checks has the result of each rule of the protocol and the consensus, if the script has "expect rules".
	Checks []RuleCheck `json:"checks,omitempty"`
	// Notes names the rules that apply to the run but have examined nothing, unless Reasons does.
	Notes []string `json:"notes,omitempty"`
	// Defect describes a bug that the checks found in a user's detector, if the detector could run in spite of it.
	Defect string `json:"defect,omitempty"`
	// Measures has the metrics of the run, by the names in [history.Measures].
	Measures map[string]float64 `json:"measures,omitempty"`
	History  history.History    `json:"-"`
}

// Run runs the script text. file is its name in messages. Run returns an error if the
// options are invalid, if the script cannot be run ([ErrScript]), or if the run's folder
// cannot be written. Everything that happens to the cluster is part of the outcome.
func Run(ctx context.Context, o Options, file string, text []byte) (Outcome, error) {
	if err := o.Validate(); err != nil {
		return Outcome{}, err
	}
	text = plaintext.Decode(text)
	script, err := parse(file, text)
	if err == nil {
		err = errors.Join(o.checkMonitor(file, script), o.CheckSignals(file, text), o.checkFaults(ctx, file, script, text))
	}
	if err != nil {
		return Outcome{}, err
	}
	o.Seed = cmp.Or(o.Seed, 1+rand.N(uint64(1<<31)))
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	began := time.Now()
	f, err := newFolder(o.Runs, name+"-"+o.asked(script), began)
	if err != nil {
		return Outcome{}, err
	}
	f.told = o.Diary
	if o.Opened != nil {
		o.Opened(f.path)
	}
	r := &run{ctx: ctx, options: o, folder: f, script: script}
	scriptErr := f.keep("script.txt", text)
	if scriptErr == nil {
		scriptErr = r.play(file, name, script.Format(forEngine))
	}
	if scriptErr == nil {
		scriptErr = ctx.Err()
	}
	took, past := r.elapsed(), r.history()
	if o.Hold != nil && r.cluster != nil && ctx.Err() == nil {
		verdict, reasons := judge(scriptErr, r.wrongs, r.doubts, r.expectations)
		o.Hold(r.cluster, verdict, reasons)
	}
	if err := r.close(); err != nil {
		r.doubts = append(r.doubts, err.Error())
	}
	out := Outcome{
		Name: name, Protocol: o.Protocol, Nodes: o.Nodes, Speed: o.Speed, Seed: o.Seed,
		Freshness: o.Freshness.String(),
		Backend:   o.Backend.Name(), Cases: r.cases, Took: took, Folder: f.path,
		History: past, Measures: past.Figures(),
		Caveat: r.caveat, Defect: r.defect.Name,
	}
	if r.cluster != nil {
		out.Protocol, out.Nodes, out.Seed = r.protocolName(), r.spec.Nodes, r.spec.Seed
		out.Freshness, out.Speed, out.Unusual = r.spec.Freshness.String(), r.options.Speed, r.unusual()
	}
	out.Checks, out.Notes = r.checkRules(text, scriptErr == nil)
	out.Verdict, out.Reasons = judge(scriptErr, r.wrongs, r.doubts, r.expectations)
	out.Awaited, out.Judge, out.Rules = r.judgeAwaited(scriptErr), r.judgeName(), r.rules()
	out.Began, out.Ended = began, time.Now()
	for _, reason := range out.Reasons {
		f.log(took, string(out.Verdict)+": "+reason)
	}
	if exam.Applies(r.spec.Protocol) && !o.Unrecorded { // the story comes from a replay of the detector
		return out, exam.Silently(func() error { return f.finish(out, o.Progress) })
	}
	return out, f.finish(out, o.Progress)
}

// play runs the script with testscript's engine and returns the error that ended it.
func (r *run) play(file, name string, text []byte) error {
	work := filepath.Join(r.folder.path, "work")
	if err := os.Mkdir(work, 0o755); err != nil {
		return err
	}
	defer os.RemoveAll(work)
	commands := map[string]command{}
	for name := range words() {
		commands[forEngine(name)] = func(neg bool, args []string) error { return r.word(name, neg, args) }
	}
	t, err := r.interpret(work, name, file, text, commands)
	return cmp.Or(r.folder.keep("engine.txt", []byte(t.log)), err)
}

func (r *run) word(name string, neg bool, args []string) error {
	if err := r.ctx.Err(); err != nil {
		return err
	}
	if neg {
		return fmt.Errorf("! does not go with %s", name)
	}
	// The script was checked before the run, but its variables were not expanded then.
	if err := checkWord(name, args); err != nil {
		return err
	}
	err := r.timed(name, args, func() error { return words()[name].run(r, args) })
	r.phases.drawn = name == "await" && args[0] == string(AtRest) || name == "menu" && r.phases.drawn
	if err != nil && r.ctx.Err() != nil {
		return r.ctx.Err()
	}
	return r.doubt(err)
}

func (r *run) setup(env *testscript.Env) error {
	for name, value := range r.options.variables() {
		env.Setenv(name, value)
	}
	return nil
}

// variables returns the variables that scripts can use as $NAME.
func (o Options) variables() map[string]string {
	all := map[string]string{
		"PROTOCOL": o.Protocol, "NODES": strconv.Itoa(o.Nodes),
		"SPEED": strconv.FormatFloat(o.Speed, 'g', -1, 64), "BEGIN": string(o.begin()),
	}
	for i, name := range []string{"LAST", "LAST2", "LAST3"} {
		all[name] = fmt.Sprintf("node%d", o.Nodes-i)
	}
	maps.Copy(all, o.Variables)
	return all
}

func writeJSON(path string, v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, append(text, '\n'), 0o644)
}

// Holds reports whether a condition in front of a script's line is true.
func (o Options) Holds(condition string) bool {
	switch condition {
	case harness.Monitor:
		return !o.Alone && harness.Can(o.Backend, condition)
	case "loss":
		// The relays of local processes cannot tell encrypted messages apart.
		return (o.Key == "" || o.Backend.Name() != "local") && harness.Can(o.Backend, condition)
	case "partition", "cut", "unplug":
		return harness.Can(o.Backend, condition)
	}
	return condition == o.Backend.Name()
}
