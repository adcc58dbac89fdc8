package settings

import (
	"fmt"
	"regexp"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/choice"
	"gossiprpc/harness/contestant"
	"gossiprpc/harness/sim"
)

// Values is the plan of a command. It has all settings, of which each target uses those that it needs.
//
// A setting has the name of its field: FirstPort is the variable FIRST_PORT and the flag --first-port. The help
// begins with the valid values, which errors repeat up to the first semicolon. Of the other tags:
//
//   - range has the limits of a number, a duration, or each number in a list;
//   - unset says what happens without a value, if there is no default;
//   - note continues the help in the table of all settings.
type Values struct {
	Nodes   int     `default:"8" range:"4 to 10000" help:"a number of nodes"` // two can die, and two agree
	Speed   float64 `default:"1" range:"0.01 to 100" help:"a number; divides all intervals"`
	Backend string  `unset:"docker, else local" help:"docker, kubernetes, local, sim, ssh or swarm"`

	Node      string `unset:"this project's nodes" help:"${node}" note:"see docs/OWN-NODE.md"`
	Mix       string `default:"all" help:"all, half or a number; nodes that NODE starts"`
	NodeImage string `unset:"no container" help:"an image with bash to run NODE in containers"`

	Freshness protocol.Freshness `default:"arrival" help:"arrival or emission; time from which relayed news counts"`

	Begin string `unset:"settled" help:"joined or settled; when test cases begin; above 32 nodes: joined"`
	Seed  uint64 `unset:"random" range:"1 or more" help:"a whole number"`
	Runs  string `default:"runs" help:"a folder of the scenarios' runs"`
	Page  bool   `name:"live-page" default:"on" help:"on or off; a page of the demo or a scenario while it runs"`
	Agree bool   `default:"off" help:"on or off; on: the nodes also decide by themselves who has failed"`

	KeepCluster bool `type:"switch" default:"off" help:"on or off; on: the cluster keeps running until Ctrl-C"`

	Death string `unset:"crash; compare shows both" help:"crash or power; power: the machine falls silent too"`

	// Key is harness.NewKey, a file, or "" for off.
	Key string `default:"off" help:"new, off, or a file with the output of gossiprpc key; locks the cluster"`

	SmallSizes []int `default:"1,2,3,4" range:"1 to 8" help:"numbers of nodes; for chaos:small"`
	Steps      int   `default:"3" range:"1 to 3" help:"a number of steps; of the longest plans, for chaos:small"`

	Mutants *regexp.Regexp `default:"." help:"a regular expression for the names of the mutants to test"`

	Figures string `default:"figures" help:"a folder of tables and plots"`
	Repeat  int    `default:"10" range:"1 to 1000" help:"runs of each point in a figure"`
	Sizes   []int  `unset:"the figure's own" range:"4 to 10000" help:"numbers of nodes"`
	Cases   []int  `default:"1" range:"1 to 3" help:"numbers of test cases; for figures:real"`

	Loss        float64 `type:"loss" default:"0.05" help:"${loss}; lost on the way"`
	ServersLoss float64 `type:"loss" default:"0" help:"${loss}; lost to and from the monitor, for advise"`
	Slow        float64 `default:"0.25" range:"0 to 0.5" help:"a share of the nodes; these often stop for 5 s"`

	Conditions string `unset:"all but hang" help:"some of crash, power, rack, hang, loss, slow, pause, blip, lossy, deaf, link"`
	Details    bool   `default:"off" help:"on or off; on: compare also prints a table for each condition"`
	Together   int    `unset:"as many as fit" range:"1 to 32" help:"a number of real clusters that run at once"`

	Delays sim.Delay     `name:"delay" default:"1ms" help:"${delay}; the journey of a message"`
	Delay  time.Duration // the mean of Delays
	Within time.Duration `default:"30s" range:"1s to 1h" help:"a duration; from a death to the verdict"`
	Calm   time.Duration `default:"20s" range:"1s or more" help:"a duration; quiet time before the first death"`

	FalseAlarms float64 `default:"1" range:"0.01 to 1000" help:"a number; wrong verdicts that you can bear in a week"`
	Bytes       float64 `unset:"no limit" range:"10 or more" help:"a number; bytes that a node may send in a second"`
	Effort      float64 `default:"1" range:"0.1 to 1000" help:"a number; ${effort}"`

	Image     string `unset:"gossip" help:"an image that containers run"`
	Prefix    string `unset:"gossip-run-" help:"a prefix of the containers' names"`
	BuildBase string `unset:"the Dockerfile's" help:"an image with Go to build the image with"`
	RunBase   string `unset:"the Dockerfile's" help:"an image with bash and useradd that the image is built upon"`

	Context string `unset:"kubectl's current one" help:"a context of kubectl for BACKEND=kubernetes"`
	PerPod  int    `unset:"1 up to 32 nodes" range:"1 to 250" help:"nodes in one pod; for BACKEND=kubernetes"`

	Hosts     []string `type:"hosts" unset:"none" help:"computers such as lab1,user@lab2; for BACKEND=ssh"`
	FirstPort int      `unset:"random" range:"1024 to 55000" help:"a port; for the processes of BACKEND=ssh"`

	// Choice is the detector that PROTOCOL, NODE, FRESHNESS, DETECTOR, PHI_THRESHOLD, AGREE and MONITOR choose,
	// or else the script. It has the intervals and the judge.
	Choice    choice.Detector
	GaveWay   string          // says why Choice lacks the default protocol; "" if it does not
	Threshold float64         // of phi, even if Choice has another rule
	Intervals protocol.Timing // those that PROFILE, HEARTBEAT, GOSSIP and FAIL set; the others are 0

	// Deprecated: Use Choice.Protocol.
	Protocol protocol.Spec
	// Deprecated: Use Choice.Detector.
	Detector detector.Settings
	// Deprecated: Use Choice.Timing.
	Timing protocol.Timing
	// Deprecated: Use Choice.Folder.
	Contestant *contestant.Contestant
	// Deprecated: Use Choice.Alone.
	Alone bool

	FirstSeed, LastSeed uint64 // SEEDS, or SEED

	target    target
	typed     map[string]entry // where each value is from, unless it is a default
	script    script
	cluster   *harness.ClusterSpec // that the script starts; nil if only a run can tell
	overruled Reasons              // the settings that the plan has left out

	configured protocol.Timing // by config_files
	edits      []edit
	warnings   []string // about config_files
}

// allFields adds the settings from which [allFields.complete] derives the last fields of Values.
type allFields struct {
	Name string `name:"protocol" default:"scrr" help:"a protocol: ${protocols}" note:"figures:real runs all unless set"`

	Values

	Rule string `name:"detector" default:"timeout" help:"timeout or phi; rule by which silence becomes a suspicion"`

	PhiThreshold float64 `unset:"2" help:"a number, ${threshold}, with DETECTOR=phi; ${phi}"`

	Profile string `unset:"the protocol's own" help:"original or lan; all three intervals; lan is 200ms, 200ms and 2s"`

	Heartbeat time.Duration `unset:"1s" range:"10ms to 24h" help:"a duration; between two heartbeats"`
	Gossip    time.Duration `unset:"3s" range:"10ms to 24h" help:"a duration; between two gossip rounds"`
	Fail      time.Duration `unset:"10s" range:"10ms to 24h" help:"a duration; T_fail"`

	Seeds   string `default:"1-10000" help:"FROM-TO, two whole numbers, 1 or more; chaos plays them all"`
	Monitor bool   `unset:"on; advise tries both" help:"on or off; off: the nodes decide by themselves"`
}

// helpTexts returns the parts of help that are calculated, or too long for a tag.
func helpTexts() map[string]string {
	return map[string]string{
		"protocols": choice.Allowed(),
		"node": "a command that starts a node, such as python3 node.py {port}; " +
			"other words: {name} {seed} {monitor} {provider} {heartbeat} {gossip} {fail}; or the name of another system",
		"loss":      fmt.Sprintf("a share of messages, 0 to %g", harness.MostLoss),
		"delay":     sim.DelayForms,
		"phi":       "news is later than phi waits once in 10^this times",
		"effort":    "multiplies the simulated time; 1 takes about a minute for 32 nodes",
		"threshold": fmt.Sprintf("%g to %g", detector.LeastThreshold, detector.MostThreshold),
	}
}

// Power reports whether nodes die together with their machines.
func (v Values) Power() bool { return v.Death == "power" }
