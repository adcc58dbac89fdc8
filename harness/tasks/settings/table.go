package settings

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/backend/own"
	"gossiprpc/harness/tasks/terminal"
)

// Limits for the number of nodes in a cluster.
const (
	LeastNodes = 4 // two nodes can die, and two are left that agree
	MostNodes  = 10_000
)

// setting is a row of the table.
type setting struct {
	name  string
	usual string                   // the default; "": none
	own   map[string]string        // defaults of some targets
	none  string                   // describes the default if usual is empty
	want  string                   // describes the valid values
	wrong func(text string) string // returns a specific error text, or ""; optional
	names func() []string          // lists the valid names, which are added to want; optional
	help  string
	note  string // like help, for the table of all settings only; optional
	read  func(v *Values, text string) bool

	// common marks a word that other programs use as a variable too, so that variables with similar
	// names are not taken for misspellings. Only the targets in only read it; nil: all.
	common bool
	only   []string
	secret bool // errors do not repeat the value
}

var table = []setting{
	{
		name: "PROTOCOL", usual: "scrr", own: map[string]string{"lab": "brr", "against": "brr", "check": "random"}, want: "a protocol",
		names: protocol.Choices,
		note:  "figures:real runs all unless it is set",
		read:  func(v *Values, text string) (ok bool) { v.Protocol, ok = protocol.ByName(text); return ok },
	},
	{
		name: "NODES", usual: "8", want: fmt.Sprintf("a number of nodes, %d to %d", LeastNodes, MostNodes),
		read: func(v *Values, text string) (ok bool) {
			v.Nodes, ok = whole(text, LeastNodes, MostNodes)
			return ok
		},
	},
	{
		name: "SPEED", usual: "1", own: map[string]string{"soak": "5"}, want: "a number, 0.01 to 100",
		help: "divides all intervals",
		read: func(v *Values, text string) (ok bool) { v.Speed, ok = number(text, 0.01, 100); return ok },
	},
	{
		name: "BACKEND", none: "docker, else local", own: map[string]string{"figures:real": "local", "lab": "local"},
		want: "docker, kubernetes, local, sim, ssh or swarm",
		read: func(v *Values, text string) bool {
			v.Backend = text
			return slices.Contains([]string{"docker", "kubernetes", "local", "sim", "ssh", "swarm"}, text)
		},
	},
	{
		name: "NODE", common: true, none: "this project's nodes", want: "memberlist, or a command that starts a node, such as python3 node.py {port}",
		help:  "to run your own program; other words: {name} {seed} {monitor} {provider} {heartbeat} {gossip} {fail}",
		note:  "see docs/OWN-NODE.md",
		wrong: commandWrong,
		read:  func(v *Values, text string) bool { v.Node = text; return commandWrong(text) == "" },
	},
	{
		name: "MIX", common: true, usual: own.All, want: "all, half or a number", help: "nodes that NODE starts",
		read: func(v *Values, text string) bool { v.Mix = text; return own.CheckMix(text) },
	},
	{
		name: "NODE_IMAGE", none: "no container", want: "an image with bash", help: "to run NODE in containers",
		read: func(v *Values, text string) bool { v.NodeImage = text; return true },
	},
	{
		name: "FRESHNESS", usual: "arrival", want: "arrival or emission", help: "time from which relayed news counts",
		read: func(v *Values, text string) (ok bool) { v.Freshness, ok = freshness(text); return ok },
	},
	{
		name: "DETECTOR", common: true, usual: detector.Timeout, want: "timeout or phi",
		help: "rule by which silence becomes a suspicion",
		read: func(v *Values, text string) bool {
			var err error
			v.Detector, err = detector.Choose(text, nil)
			return err == nil
		},
	},
	{
		name: "PHI_THRESHOLD", none: strconv.Itoa(detector.DefaultThreshold),
		want: fmt.Sprintf("a number, %g to %g, with DETECTOR=phi", detector.LeastThreshold, detector.MostThreshold),
		help: "news is later than phi waits once in 10^this times",
		read: func(v *Values, text string) (ok bool) {
			v.Detector.Threshold, ok = number(text, detector.LeastThreshold, detector.MostThreshold)
			return ok && v.Detector.Rule == detector.Phi
		},
	},
	{
		name: "BEGIN", none: "settled", own: map[string]string{"demo": "joined"}, want: "joined or settled",
		help: "when test cases begin; above 32 nodes: joined",
		read: func(v *Values, text string) bool {
			v.Begin = text
			return slices.Contains([]string{"joined", "settled"}, text)
		},
	},
	{
		name: "SEED", none: "random", own: map[string]string{
			"advise": "1", "figures": "1", "figures:large": "1",
			"figures:real": "1", "chaos:small": "1", "compare": "1", "gossiprpc advise": "1",
		},
		want: "a whole number, 1 or more",
		read: func(v *Values, text string) (ok bool) { v.Seed, ok = seed(text); return ok },
	},
	{
		name: "SEEDS", usual: "1-10000", own: map[string]string{"mutants": "1-2000"},
		want: "FROM-TO, two whole numbers, 1 or more", wrong: seedsReversed,
		help: "chaos plays them all",
		read: func(v *Values, text string) (ok bool) { v.FirstSeed, v.LastSeed, ok = seeds(text); return ok },
	},
	{
		name: "SMALL_SIZES", usual: "1,2,3,4", want: "numbers of nodes, 1 to 8", help: "for chaos:small",
		read: func(v *Values, text string) (ok bool) { v.SmallSizes, ok = several(text, 1, 8); return ok },
	},
	{
		name: "STEPS", usual: "3", want: "a number of steps, 1 to 3", help: "of the longest plans, for chaos:small",
		read: func(v *Values, text string) (ok bool) { v.Steps, ok = whole(text, 1, 3); return ok },
	},
	{
		name: "MUTANTS", usual: ".", want: "a regular expression", help: "for the names of the mutants to test",
		read: func(v *Values, text string) (ok bool) { v.Mutants, ok = pattern(text); return ok },
	},
	{
		name: "RUNS", usual: "runs", want: "a folder", help: "of the scenarios' runs",
		read: func(v *Values, text string) bool { v.Runs = text; return true },
	},
	{
		name: "LIVE_PAGE", usual: "on", want: "on or off", help: "a page of the demo or a scenario while it runs",
		read: func(v *Values, text string) bool { v.Page = text == "on"; return v.Page || text == "off" },
	},
	{
		name: "AGREE", common: true, usual: "off", own: map[string]string{"compare": "on"}, want: "on or off",
		only: []string{"chaos", "chaos:small", "compare", "demo", "lab", scenarios},
		help: "on: the nodes also decide by themselves who has failed",
		read: func(v *Values, text string) bool { v.Agree = text == "on"; return v.Agree || text == "off" },
	},
	{
		name: "MONITOR", common: true, only: []string{"demo", scenarios, "gossiprpc advise"},
		none: "on; advise tries both", want: "on or off",
		help: "off: the nodes decide by themselves",
		read: func(v *Values, text string) bool { v.Alone = text == "off"; return v.Alone || text == "on" },
	},
	{
		name: "KEY", common: true, secret: true, only: []string{"demo", "lab", scenarios, "swarm:up"}, usual: "off",
		want: "new, off, or a file with the output of gossiprpc key", help: "locks the cluster", read: readKey,
	},
	{
		name: "FIGURES", usual: "figures", want: "a folder", help: "of tables and plots",
		read: func(v *Values, text string) bool { v.Figures = text; return true },
	},
	{
		name: "REPEAT", usual: "10", own: map[string]string{"figures:real": "1", "against": "1"},
		want: "runs of each point in a figure, 1 to 1000",
		read: func(v *Values, text string) (ok bool) { v.Repeat, ok = whole(text, 1, 1000); return ok },
	},
	{
		name: "SIZES", none: "the figure's own",
		own: map[string]string{
			"figures": "4,8,16,32,64,128,256,512", "figures:large": "1024,2048,4096", "figures:real": "8,16,32",
		},
		want: fmt.Sprintf("numbers of nodes, %d to %d", LeastNodes, MostNodes),
		read: func(v *Values, text string) (ok bool) {
			v.Sizes, ok = several(text, LeastNodes, MostNodes)
			return ok
		},
	},
	{
		name: "CASES", usual: "1", want: "some of 1,2,3", help: "that figures:real runs",
		read: func(v *Values, text string) (ok bool) { v.Cases, ok = several(text, 1, 3); return ok },
	},
	{
		name: "LOSS", usual: "0.05", own: map[string]string{"gossiprpc advise": "0.01"}, want: lossWanted, help: "lost on the way",
		read: func(v *Values, text string) (ok bool) { v.Loss, ok = loss(text); return ok },
	},
	{
		name: "SERVERS_LOSS", usual: "0", want: lossWanted, help: "to and from the monitor, for advise",
		read: func(v *Values, text string) (ok bool) { v.ServersLoss, ok = loss(text); return ok },
	},
	{
		name: "SLOW", common: true, only: []string{"compare"}, usual: "0.25", want: "a share of the nodes, 0 to 0.5",
		help: "these stop for 5 s again and again",
		read: func(v *Values, text string) (ok bool) { v.Slow, ok = number(text, 0, 0.5); return ok },
	},
	{
		name: "DELAY", common: true, only: []string{"compare", "gossiprpc advise"}, usual: "1ms", want: "a duration, 0s to 1s", help: "the journey of a message",
		read: func(v *Values, text string) bool {
			d, err := time.ParseDuration(text)
			v.Delay = d
			return err == nil && d >= 0 && d <= time.Second
		},
	},
	{
		name: "WITHIN", common: true, only: []string{"gossiprpc advise"}, usual: "30s", want: "a duration, 1s to 1h",
		help: "from a death to the verdict",
		read: func(v *Values, text string) (ok bool) {
			v.Within, ok = length(text)
			return ok && v.Within >= time.Second && v.Within <= time.Hour
		},
	},
	{
		name: "FALSE_ALARMS", only: []string{"gossiprpc advise"}, usual: "1", want: "a number, 0.01 to 1000",
		help: "running nodes declared failed that you can bear in a week",
		read: func(v *Values, text string) (ok bool) { v.FalseAlarms, ok = number(text, 0.01, 1000); return ok },
	},
	{
		name: "BYTES", common: true, only: []string{"gossiprpc advise"}, none: "no limit", want: "a number, 10 or more",
		help: "bytes that a node may send in a second",
		read: func(v *Values, text string) (ok bool) { v.Bytes, ok = number(text, 10, math.MaxInt32); return ok },
	},
	{
		name: "EFFORT", common: true, only: []string{"gossiprpc advise"}, usual: "1", want: "a number, 0.1 to 1000",
		help: "multiplies the simulated time; 1 takes about a minute for 32 nodes",
		read: func(v *Values, text string) (ok bool) { v.Effort, ok = number(text, 0.1, 1000); return ok },
	},
	{
		name: "HEARTBEAT", usual: "1s", want: "a duration", help: "for advise, compare and scale",
		read: func(v *Values, text string) (ok bool) { v.Timing.Heartbeat, ok = length(text); return ok },
	},
	{
		name: "GOSSIP", usual: "3s", want: "a duration", help: "for advise, compare and scale",
		read: func(v *Values, text string) (ok bool) { v.Timing.Gossip, ok = length(text); return ok },
	},
	{
		name: "FAIL", usual: "10s", want: "a duration", help: "T_fail, for advise, compare and scale",
		read: func(v *Values, text string) (ok bool) { v.Timing.Fail, ok = length(text); return ok },
	},
	{
		name: "CALM", usual: "20s", own: map[string]string{"compare": "3m"}, want: "a duration, 1s or more",
		help: "for scale, against and compare: quiet time before the first death",
		read: func(v *Values, text string) (ok bool) {
			v.Calm, ok = length(text)
			return ok && v.Calm >= time.Second
		},
	},
	{
		name: "IMAGE", none: "gossip", want: "an image", help: "that containers run",
		read: func(v *Values, text string) bool { v.Image = text; return true },
	},
	{
		name: "CONTEXT", common: true, none: "kubectl's current one", want: "a context of kubectl", help: "for BACKEND=kubernetes",
		read: func(v *Values, text string) bool { v.Context = text; return true },
	},
	{
		name: "PER_POD", none: "1 up to 32 nodes", want: "nodes in one pod, 1 to 250", help: "for BACKEND=kubernetes",
		read: func(v *Values, text string) (ok bool) { v.PerPod, ok = whole(text, 1, 250); return ok },
	},
	{
		name: "HOSTS", common: true, none: "none", want: "computers such as lab1,user@lab2", help: "for BACKEND=ssh",
		read: readHosts,
	},
	{
		name: "FIRST_PORT", common: true, none: "random", want: "a port, 1024 to 55000",
		help: "for BACKEND=ssh; each process takes the next one",
		read: func(v *Values, text string) (ok bool) { v.FirstPort, ok = whole(text, 1024, 55000); return ok },
	},
	{
		name: "PREFIX", none: "gossip-run-", want: "a prefix", help: "of the containers' names",
		read: func(v *Values, text string) bool { v.Prefix = text; return true },
	},
	{
		name: "BUILD_BASE", none: "the Dockerfile's", want: "an image with Go", help: "to build the image with",
		read: func(v *Values, text string) bool { v.BuildBase = text; return true },
	},
	{
		name: "RUN_BASE", none: "the Dockerfile's", want: "an image with bash and useradd",
		help: "that the image is built upon",
		read: func(v *Values, text string) bool { v.RunBase = text; return true },
	},
}

var lossWanted = fmt.Sprintf("a share of messages, 0 to %g", harness.MostLoss)

func (s setting) defaultFor(target string) string {
	if own, ok := s.own[target]; ok {
		return own
	}
	return s.usual
}

func (s setting) wanted() string {
	if s.names == nil {
		return s.want
	}
	return s.want + ": " + strings.Join(s.names(), ", ")
}

// objection returns the error text for an invalid value.
func (s setting) objection(text string) string {
	if s.wrong != nil {
		if why := s.wrong(text); why != "" {
			return why + ", want " + s.wanted()
		}
	}
	return "want " + s.wanted()
}

// Table returns a table that describes all settings.
func Table() terminal.Table {
	t := terminal.Table{Columns: []terminal.Column{
		{Title: "SETTING"},
		{Title: "DEFAULT"},
		{Title: "VALUES", Wrap: 20},
	}}
	for _, s := range table {
		t.Row(s.name, s.usual+s.none, s.described())
	}
	return t
}

func (s setting) described() string {
	parts := append([]string{continued(s.want, s.help), s.note}, s.ownDefaults()...)
	return strings.Join(slices.DeleteFunc(parts, func(p string) bool { return p == "" }), "; ")
}

// ownDefaults lists the defaults that only some targets have, such as "1 for advise, figures".
// Defaults that are lists of numbers are left out.
func (s setting) ownDefaults() []string {
	targets := map[string][]string{}
	for _, target := range slices.Sorted(maps.Keys(s.own)) {
		if value := s.own[target]; !strings.Contains(value, ",") {
			targets[value] = append(targets[value], target)
		}
	}
	var all []string
	for _, value := range slices.Sorted(maps.Keys(targets)) {
		all = append(all, value+" for "+strings.Join(targets[value], ", "))
	}
	return all
}
