// Package settings reads the settings of the commands of gossiprpc and of the mage targets. They
// come from environment variables, from flags, and from the arguments that some targets take
// instead. A setting has the same meaning and range everywhere. Wrong values and misspelt names
// are refused with exit code 2.
//
// [Read] returns [Values]. The list of settings is in table.go.
package settings

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/tasks/hint"
)

// Values holds all settings. Each target uses those that it needs.
type Values struct {
	Protocol  protocol.Spec
	Nodes     int
	Speed     float64 // divides all intervals
	Backend   string  // docker, kubernetes, local, sim, ssh or swarm; "": the target chooses
	Node      string  // command that starts a node that the user wrote, or Memberlist; "": this project's nodes
	Mix       string  // which nodes Node starts: see own.New
	NodeImage string  // image with the program of Node; "": it runs on this machine
	Freshness protocol.Freshness
	Detector  detector.Settings
	Begin     string // joined or settled; "": depends on the number of nodes
	Seed      uint64 // 0: random
	Runs      string // folder
	Page      bool   // serve a live page for a scenario
	Agree     bool   // the nodes also decide by themselves who has failed
	Alone     bool   // no monitor: the nodes decide by themselves
	Key       string // harness.NewKey, or the file with the cluster's key; "": none

	Hosts     []string // destinations for ssh
	FirstPort int      // of the processes there; 0: random

	FirstSeed, LastSeed uint64 // for chaos
	SmallSizes          []int  // numbers of nodes, ascending, for chaos:small
	Steps               int    // number of steps in the longest plans of chaos:small
	Mutants             *regexp.Regexp

	Figures string // folder
	Repeat  int
	Sizes   []int // numbers of nodes, ascending
	Cases   []int // 1 to 3, ascending

	Loss        float64 // lost share of the messages between nodes
	ServersLoss float64 // lost share of the messages to and from the monitor
	Slow        float64 // share of the nodes that stop again and again
	Delay       time.Duration
	Timing      protocol.Timing
	Calm        time.Duration // time before the first death

	Within      time.Duration // wished time from a death to the verdict
	FalseAlarms float64       // that are bearable in a week
	Bytes       float64       // that a node may send in a second; 0: no limit
	Effort      float64       // multiplies the simulated time

	Image, Prefix      string // of containers; "": the backend's default
	Context            string // of kubectl; "": the current one
	PerPod             int    // nodes in one pod; 0: the backend's default
	BuildBase, RunBase string // images to build from; "": the Dockerfile's

	given map[string]bool
}

// Given reports whether the user has set the setting name.
func (v Values) Given(name string) bool { return v.given[name] }

// WrongUse is an error for which mage exits with code 2.
type WrongUse struct{ Err error }

func (w WrongUse) Error() string { return w.Err.Error() }

// Unwrap returns the cause.
func (w WrongUse) Unwrap() error { return w.Err }

// ExitStatus returns the exit code. Mage calls it.
func (WrongUse) ExitStatus() int { return 2 }

// Wrongf returns a [WrongUse] with a formatted message.
func Wrongf(format string, args ...any) error { return WrongUse{fmt.Errorf(format, args...)} }

// Read returns the settings of a target. environ has the form of os.Environ: "NAME=value".
// arguments have the same form and take precedence. An empty variable counts as not set. Flags
// such as "--speed=5", from [Given], may be in both lists, and count as arguments.
func Read(target string, environ []string, arguments ...string) (Values, error) {
	set, typed := map[string]string{}, map[string]string{}
	for _, pair := range environ {
		name, value, _ := strings.Cut(pair, "=")
		if strings.HasPrefix(name, "--") {
			arguments = append(arguments, pair)
			continue
		}
		if known := meant(name); known != "" && value != "" {
			return Values{}, Wrongf("%s is not a setting, did you mean %s? (%s lists them all)", pair, known,
				hint.Command("demo --help", "settings"))
		}
		set[name], typed[name] = value, pair
	}
	for _, pair := range arguments {
		name, value, _ := strings.Cut(pair, "=")
		as := name
		if strings.HasPrefix(name, "--") {
			name = settingOf(name)
		}
		set[name] = cmp.Or(value, `""`) // an empty argument must be refused
		typed[name] = as + "=" + set[name]
	}
	v := Values{given: map[string]bool{}}
	for _, s := range table {
		text := set[s.name]
		if !s.serves(target) || ofDisplay(target, typed[s.name]) {
			continue
		}
		if s.secret {
			typed[s.name], _, _ = strings.Cut(typed[s.name], "=")
		}
		v.given[s.name] = text != ""
		if text = cmp.Or(text, s.defaultFor(target)); text == "" {
			continue
		}
		if !s.read(&v, text) {
			return Values{}, Wrongf("%s: %s", cmp.Or(typed[s.name], s.name+"="+text), s.objection(text))
		}
	}
	if err := v.checkCluster(target); err != nil {
		return Values{}, WrongUse{err}
	}
	if v.Node == Memberlist {
		if err := v.runMemberlist(target); err != nil {
			return Values{}, Wrongf("NODE=%s: %w", v.Node, err)
		}
	}
	if v.Protocol.Pings {
		if err := checkSwim(target, v); err != nil {
			return Values{}, Wrongf("PROTOCOL=%s: %w", v.Protocol.Name, err)
		}
	}
	if err := v.Timing.Validate(); err != nil {
		return Values{}, Wrongf("HEARTBEAT, GOSSIP and FAIL do not go together: %w", err)
	}
	if v.Given("SEED") {
		if v.Given("SEEDS") {
			return Values{}, Wrongf("%s and %s: want one of them", typed["SEED"], typed["SEEDS"])
		}
		v.FirstSeed, v.LastSeed = v.Seed, v.Seed
	}
	return v, nil
}
