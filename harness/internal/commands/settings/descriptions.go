package settings

// descriptions says what each setting does. The help adds the range and the default from the tags in [Values], so
// a description names the valid values only if there is no range. Other settings are written as variables, which
// the help of a flag turns into flags.
var descriptions = map[string]string{
	"PROTOCOL": "Failure detector to run: ${protocols}. docs/SCENARIOS.md explains each.",
	"NODES":    "Number of nodes in the cluster.",
	"SPEED":    "Run this many times as fast, by dividing all intervals and timeouts.",
	"BACKEND": "Where the cluster runs: docker (new containers), compose (those of docker compose up), local " +
		"(processes), sim (a fast, repeatable simulation), kubernetes, swarm or ssh.",
	"MONITOR": "Who declares nodes failed: a central monitor (on), or the nodes themselves (off).",
	"AGREE": "Let gossip nodes also vote among themselves on who has failed, as in PROTOCOL=brr+agree: on or off. " +
		"The monitor still judges the run, unless MONITOR=off, which implies voting.",

	"NODE": "Start the nodes with your own command, such as 'python3 node.py {port}'. More placeholders, such as " +
		"{name}, {monitor} and {provider}, are in docs/OWN-NODE.md.",
	"MIX":        "How many nodes NODE or PYTHON_NODES replaces: all, half or a number. The rest are built-in nodes.",
	"NODE_IMAGE": "Run the command in NODE in containers of this image, which must have bash.",
	"PYTHON_NODES": "Replace half of the nodes, or MIX of them, with those of the Python original: the name of its " +
		"Docker image, or local for imitations that need only python3.",

	"PROFILE":   "Set the heartbeat interval, gossip interval and failure timeout at once: ${profiles}.",
	"HEARTBEAT": "Time between two heartbeats of a node.",
	"GOSSIP":    "Time between two gossip rounds.",
	"FAIL":      "Suspect a node after this long without a sign of life (T_fail).",
	"STALL":     "How long voting nodes, such as those of library, wait for a process that hangs.",
	"OUTAGE":    "How long voting nodes wait for a machine that is unreachable.",
	"QUORUM":    "A voting node that reaches fewer nodes, itself included, declares nobody failed.",
	"DETECTOR": "When to suspect a silent node: timeout waits for a fixed time (T_fail), and phi learns a timeout " +
		"from the gaps between earlier heartbeats.",
	"PHI_THRESHOLD": "How patient DETECTOR=phi is. At 2, it waits for the mean gap between heartbeats plus 2.3 " +
		"standard deviations; at 8, plus 5.6. It assumes a deviation of at least T_fail/9. Range: ${threshold}.",
	"FRESHNESS": "When the timeout restarts for a heartbeat that another node has relayed: arrival (when it is " +
		"received) or emission (an estimate of when it was first sent).",

	"BEGIN": "When a test case starts: joined (as soon as all nodes know each other) or settled (after the extra " +
		"traffic of joining has ended, which gives comparable times). Large clusters default to joined: those above " +
		"32 nodes, or above about 128 when measure uses the simulator.",
	"SEED":         "Seed for random choices. The same seed repeats a simulated run exactly.",
	"KEY":          "Authenticate and encrypt all calls: new (a fresh key), a file from 'gossiprpc key', or off.",
	"TOGETHER":     "Number of clusters to run in parallel.",
	"KEEP_CLUSTER": "Keep the cluster of the demo or of one scenario running until Ctrl-C, so that you can inspect it.",

	"RUNS":      "Folder for logs and results. Each run gets a subfolder.",
	"FIGURES":   "Folder for CSV files and plots.",
	"LIVE_PAGE": "Serve a web UI that shows the cluster during the run: on or off.",
	"DETAILS":   "Print more steps and tables in demo, scenario, measure, compare and interop:mixed: on or off.",

	"DEATH": "How a killed node dies: crash (calls to it are refused) or power (its machine is gone too, so calls " +
		"time out).",
	"LOSS": "Fraction of the messages between nodes that are lost, such as 0.1 or 10%. The monitor's links lose none. " +
		"Range: ${loss}.",
	"SERVERS_LOSS": "Fraction of messages dropped to and from the monitor, for advice on one protocol. Range: ${loss}.",
	"SLOW":         "Fraction of the nodes that often stall for 5 s, in compare's condition 'slow'.",
	"DELAY":        "One-way delay of simulated messages: ${delay}.",

	"CONDITIONS": "Faults to measure, separated by commas: crash, power (power loss), rack (several nodes die), " +
		"hang, loss (of messages), slow (nodes), pause (for 5 s), blip (network down for 2 s), lossy (one node " +
		"drops messages), deaf (one node receives nothing), link (one dead link).",
	"REPEAT": "Number of runs to average for each result.",
	"RERUN_SEED": "Run only this seed, and keep the run's folder for open and replay. Writes no CSV files and no plots. " +
		"The column 'command' of NAME-runs.csv has the whole command for each run.",
	"CALM":  "How long to measure the running cluster before the first node is killed.",
	"SIZES": "Cluster sizes that the figures targets measure, such as 8,32.",
	"CASES": "Test cases that figures:real runs, such as 1,3.",

	"WITHIN":       "Longest acceptable time from the death of a single node until it is declared failed.",
	"PAUSE":        "Longest stall of a process, as for garbage collection, that must cause no verdict.",
	"RACKS":        "Number of racks that share the nodes. One of them can lose power.",
	"FALSE_ALARMS": "How many false failures (a running node is declared failed) the cluster may have in a week.",
	"BYTES":        "Most bytes per second that a node may send.",
	"EFFORT":       "Simulate this many times as long, for more reliable advice. 1 takes about 30 s of CPU for 30 nodes.",

	"SEEDS":       "Seeds that chaos tries, as FROM-TO. Each seed gives one random sequence of faults.",
	"SMALL_SIZES": "Cluster sizes for the exhaustive search of chaos, separated by commas.",
	"STEPS":       "Longest sequence of faults in the exhaustive search of chaos.",
	"MUTANTS":     "Test only the mutants (deliberate bugs) whose names match this regular expression.",

	"IMAGE":      "Container image of the nodes, the monitor and the provider.",
	"PREFIX":     "Prefix of the containers' names. Capitals become lower case.",
	"BUILD_BASE": "Base image in which the programs are compiled. It must have Go.",
	"RUN_BASE":   "Base image in which the programs run. It must have bash and useradd.",
	"CONTEXT":    "The kubectl context for BACKEND=kubernetes.",
	"PER_POD":    "Number of nodes in each pod, for BACKEND=kubernetes.",
	"HOSTS":      "Computers for BACKEND=ssh, such as lab1,user@lab2.",
	"FIRST_PORT": "Lowest port that the processes use, for BACKEND=ssh.",
}

// flagHelp replaces parts of a flag's help. Empty fields replace nothing.
type flagHelp struct{ description, byDefault string }

// ownHelp has the flags that a command uses in its own way, by target and setting.
var ownHelp = map[string]map[string]flagHelp{
	"check": {
		"PROTOCOL": {description: "Protocol that the node must speak: ${protocols}."},
		"SEED":     {description: "Seed for the random choices of the check.", byDefault: "a new one for each check, but 1 for grade"},
	},
	"compare": {
		"DEATH": {
			description: "How nodes die in the conditions rack, loss and slow: crash (calls are refused) or power (calls " +
				"time out). It also drops the other of the conditions crash and power, unless CONDITIONS names it.",
			byDefault: "power in rack, and crash in loss and slow",
		},
		"BACKEND": {
			description: "With sim, the detectors are only simulated. With any other backend, such as docker " +
				"(containers) or local (processes), all of them then run in real time too, for a second table.",
			byDefault: "sim, unless a system such as memberlist cannot be simulated",
		},
		"PROFILE": {byDefault: "lan for the Go library, and original for the other detectors"},
		"REPEAT":  {byDefault: "10, or 3 with real processes"},
		"CALM": {
			description: "How long to measure the running cluster before the first node is killed. Range: 1s or more, " +
				"or 0s to measure no rates.",
			byDefault: "3m, or 20s with real processes",
		},
		"AGREE": {description: "Add a row in which gossip nodes decide by vote, without a monitor."},
		"LOSS": {
			description: "Fraction of the messages that are lost in the condition 'loss', such as 10%. The simulator " +
				"also drops those to and from the monitor, and real backends only those between nodes. Range: ${loss}.",
		},
	},
	"measure": {"RUNS": {description: "Folder for the runs that RERUN_SEED keeps."}},
	"gossiprpc advise": {
		"MONITOR": {byDefault: "try both"},
		"FIGURES": {description: "Folder for the script that checks the advice."},
		"LOSS": {
			description: "Fraction of the messages that are lost, such as 0.1 or 10%. For advice on one protocol, it " +
				"applies only between nodes. Range: ${loss}.",
		},
	},
	"demo": {"MONITOR": {byDefault: "on"}},
	"lab":  {"MONITOR": {byDefault: "on"}, "NODES": {description: "Number of nodes. Range: 4 to 64."}},
	"chaos": {
		"PROTOCOL": allGossip, "NODE": onlyLibrary,
		"SEED": {description: "Try only this seed.", byDefault: "all of SEEDS"},
	},
	"chaos small": {"PROTOCOL": allGossip, "NODE": onlyLibrary},
}

var (
	allGossip   = flagHelp{byDefault: "the four gossip protocols"}
	onlyLibrary = flagHelp{description: "NODE=library is another way to write PROTOCOL=library."}
)
