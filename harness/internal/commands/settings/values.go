package settings

import (
	"regexp"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/sim"
)

// Values has the checked settings of a command. Each target uses those that it needs.
//
// A setting has the name of its field: FirstPort is the variable FIRST_PORT and the flag --first-port. Its help is in
// descriptions.go. The tags mean:
//
//   - want describes the valid values, for error messages;
//   - range has the limits of a number, a duration, or each number in a list;
//   - unset says what happens without a value, if no default says it;
//   - foreign marks a variable that other software may use too, so that an invalid value is ignored. Every new setting
//     that a scenario parses needs it. strict lists the targets that still refuse such a value.
type Values struct {
	Nodes   int     `default:"8" range:"4 to 10000" want:"a number of nodes"` // two can die, and two agree
	Speed   float64 `default:"1" range:"0.01 to 100" want:"a number"`
	Backend string  `unset:"docker if available, else local" want:"compose, docker, kubernetes, local, sim, ssh or swarm"`

	Node      string `unset:"the built-in nodes" want:"a command that starts a node, such as python3 node.py {port}"`
	Mix       string `default:"all" unset:"all, but half with PYTHON_NODES" want:"all, half or a number"`
	NodeImage string `unset:"no container" want:"an image with bash to run NODE in containers"`

	PythonNodes string `unset:"none" want:"the image of the original, or local"`

	Freshness protocol.Freshness `default:"arrival" want:"arrival or emission"`
	// PhiThreshold is set even if Choice does not use phi, because the script may.
	PhiThreshold float64 `unset:"2" want:"a number, ${threshold}, with DETECTOR=phi"`

	Begin string `unset:"settled, or joined if that is slow" want:"joined or settled"`
	Seed  uint64 `unset:"random" range:"1 or more" want:"a whole number"`
	Runs  string `default:"runs" want:"a folder of the scenarios' runs"`
	Page  bool   `name:"live-page" default:"on" want:"on or off"`
	Agree bool   `default:"off" want:"on or off"`

	KeepCluster bool `type:"switch" default:"off" want:"on or off" foreign:"ignored"`

	Death string `unset:"crash" want:"crash or power"`

	// Key is harness.NewKey, a file, or "" for off.
	Key string `default:"off" want:"new, off, or a file with the output of gossiprpc key"`

	SmallSizes []int `default:"1,2,3,4" range:"1 to 8" want:"numbers of nodes"`
	Steps      int   `default:"3" range:"1 to 3" want:"a number of steps"`

	Mutants *regexp.Regexp `default:"." unset:"all" want:"a regular expression for the names of the mutants to test"`

	Figures string `default:"figures" want:"a folder of tables and plots"`
	Repeat  int    `default:"10" range:"1 to 1000" want:"a number of runs"`
	Sizes   []int  `unset:"depends on the plot" range:"4 to 10000" want:"numbers of nodes"`
	Cases   []int  `default:"1" range:"1 to 3" want:"numbers of test cases"`

	RerunSeed uint64 `unset:"none" range:"1 or more" want:"a whole number"`

	Loss        float64 `type:"loss" default:"0.05" want:"a fraction of messages, ${loss}"`
	ServersLoss float64 `type:"loss" default:"0" want:"a fraction of messages, ${loss}"`
	Slow        float64 `type:"loss" default:"0.25" range:"0 to 0.5" want:"a fraction of the nodes"`

	Conditions string `unset:"all but hang" want:"a list of faults such as crash,loss"`
	Details    bool   `default:"off" want:"on or off"`
	Together   int    `unset:"chosen to suit the machine" range:"1 to 32" want:"a number of clusters" foreign:"ignored" strict:"compare"`

	Delays sim.Delay     `name:"delay" default:"1ms" want:"${delay}" foreign:"ignored" strict:"measure,compare,gossiprpc advise"`
	Delay  time.Duration // the mean of Delays
	Within time.Duration `default:"30s" range:"1s to 1h" want:"a duration"`
	Pause  time.Duration `unset:"none" range:"10ms to 1h" want:"a duration" foreign:"ignored" strict:"gossiprpc advise"`
	Racks  int           `unset:"none" range:"2 to 512" want:"a number of racks" foreign:"ignored" strict:"gossiprpc advise"`
	Calm   time.Duration `default:"20s" range:"1s or more" want:"a duration"`

	FalseAlarms float64 `default:"1" range:"0.01 to 1000" want:"a number"`
	Bytes       float64 `unset:"no limit" range:"10 or more" want:"a number"`
	Effort      float64 `default:"1" range:"0.1 to 1000" want:"a number"`

	Image     string `unset:"gossip" want:"an image that containers run"`
	Prefix    string `unset:"gossip-run-" want:"a prefix of the containers' names"`
	BuildBase string `unset:"the Dockerfile's" want:"an image with Go to build the image with"`
	RunBase   string `unset:"the Dockerfile's" want:"an image with bash and useradd that the image is built upon"`

	Context string `unset:"kubectl's current one" want:"a context of kubectl for BACKEND=kubernetes"`
	PerPod  int    `unset:"1, or more above 32 nodes" range:"1 to 250" want:"nodes in one pod"`

	Hosts     []string `type:"hosts" unset:"none" want:"computers such as lab1,user@lab2"`
	FirstPort int      `unset:"random" range:"1024 to 55000" want:"a port"`

	// Choice is the detector that PROTOCOL, NODE, FRESHNESS, DETECTOR, PHI_THRESHOLD, AGREE and MONITOR choose,
	// or else the script. It has the intervals and the judge.
	Choice    detectors.Detector
	GaveWay   string          // why another protocol replaces the default one, or ""
	Intervals protocol.Timing // those that PROFILE, HEARTBEAT, GOSSIP, FAIL and config_files set; the others are 0

	FirstSeed, LastSeed uint64 // SEEDS, or SEED

	target    target
	typed     map[string]rawValue // where each value is from, unless it is a default
	script    script
	cluster   *plan.Cluster // the script's cluster; nil if it is not known before the run
	overruled Reasons       // the settings that were left out

	edits      []changedConfigField
	warnings   []string // notes that have not been printed yet
	undeclared []string // the variables that are set, but that the target does not use
}

// allFields adds the settings from which [allFields.complete] derives the last fields of Values.
type allFields struct {
	Name string `name:"protocol" default:"scrr" want:"a protocol: ${protocols}"`

	Values

	Rule string `name:"detector" default:"timeout" want:"timeout or phi"`

	Profile string `unset:"original, but lan with the Go library" want:"original or lan" foreign:"ignored"`

	Heartbeat time.Duration `unset:"${heartbeat}" range:"10ms to 24h" want:"a duration"`
	Gossip    time.Duration `unset:"${gossip}" range:"10ms to 24h" want:"a duration"`
	Fail      time.Duration `unset:"${fail}" range:"10ms to 24h" want:"a duration"`

	Stall  time.Duration `unset:"3 times T_fail for library, else T_fail" range:"10ms to 24h" want:"a duration" foreign:"ignored"`
	Outage time.Duration `unset:"STALL if set, else T_fail; for library 1.25 times T_fail, or 3 times with QUORUM" range:"10ms to 24h" want:"a duration" foreign:"ignored"`
	Quorum int           `unset:"none" range:"0 to 1024" want:"a number of nodes" foreign:"ignored"`

	Seeds   string `default:"1-10000" want:"FROM-TO, two whole numbers, 1 or more"`
	Monitor bool   `unset:"on, but off if the protocol needs none, like swim" want:"on or off" foreign:"ignored" strict:"demo,measure,chaos,gossiprpc advise"`

	flagsOnly bool // the intervals in config_files do not apply
}

func (in *allFields) voting() catalog.Voting {
	return catalog.Voting{Stall: in.Stall, Outage: in.Outage, Quorum: in.Quorum}
}

// Power reports whether nodes die together with their machines.
func (v Values) Power() bool { return v.Death == "power" }
