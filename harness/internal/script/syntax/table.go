package syntax

import "gossiprpc/harness/internal/script/timeline"

// table has all commands but testscript's own, in the order of the help. An action whose verb exists already needs
// only a row here. Any other command also needs a handler in package scenario.
var table = []Command{
	{
		Name: "cluster", Group: runTest, least: 2, most: 15, Traits: Setup,
		Usage: "N PROTOCOL [heartbeat=D] [gossip=D] [fail=D] [align=BOOL] [freshness=arrival|emission] " +
			"[detector=timeout|phi|phi:THRESHOLD] [seed=N] [tls=on|off] [key=new] [monitor=on|off] " +
			"[stall=D] [outage=D] [quorum=N]",
		Help: "Start a monitor, a provider and N nodes. tls=on gives them certificates, and key=new one shared key. " +
			"With monitor=off the nodes decide by themselves who has failed, as those of swim and of plug-in " +
			"detectors do unless you write monitor=on. " +
			"Voting nodes, such as those of library, wait for stall=D if a process hangs, and for outage=D if its " +
			"machine is unreachable. With quorum=N, one that reaches fewer than N nodes declares nobody failed. " +
			"With align=false each node times its rounds from its own start, not by the clock. " +
			"Under swim, heartbeat=D sets the nodes' timeouts, and fail=D how often they call a failed node again.",
	},
	{
		Name: "await", Group: runTest, least: 1, most: -1, Help: awaitHelp,
		Usage: "joined | settled | results | dead NAME... | alive NAME... | menu REGEXP, each with [within D]",
		subjects: []subcommand{
			{"joined", 0}, {"settled", 0}, {"results", NeedsMonitor}, {"dead", 0}, {"alive", 0}, {"menu", NeedsMonitor},
		},
	},
	onProcesses("kill", timeline.Kill, runTest, InLab, "Kill processes at once (SIGKILL)."),
	onProcesses("restart", timeline.Restart, runTest, InLab,
		"Start processes again. Any that still run are killed first."),
	{
		Name: "menu", Usage: "TEXT...", Group: runTest, least: 1, most: -1, Traits: NeedsMonitor | InLab,
		Verb: timeline.Menu, read: readMenu,
		Help: `Type a line at the monitor's menu: "menu 1" starts test case 1 (one node dies), 2 is for ` +
			"two deaths and 3 for a return. Names such as node3 are replaced by their addresses. " +
			"The run fails if the menu refuses the line.",
	},
	{
		Name: "expect", Group: runTest, least: 2, most: -1, Help: expectHelp,
		Usage: "dead NAME... | alive NAME... | rules | results N | observers-wrong P% | case N | nodes N | " +
			"victims NAME... | within D | false-failures N | false-suspicions N | disputed N | gossip | figures",
		subjects: []subcommand{
			{"case", NeedsMonitor},
			{"nodes", NeedsMonitor},
			{"victims", NeedsMonitor},
			{"within", NeedsMonitor},
			{"false-failures", NeedsMonitor},
			{"false-suspicions", NeedsMonitor},
			{"disputed", NeedsMonitor},
			{"results", NeedsMonitor},
			{"dead", 0},
			{"alive", 0},
			{"observers-wrong", 0},
			{"gossip", NeedsMonitor | bare},
			{"figures", NeedsMonitor | bare},
			{"rules", bare},
		},
	},
	{
		Name: "sleep", Usage: "D | random", Group: runTest, least: 1, most: 1,
		Help: `Let the time D pass. "sleep random" waits for a random point of the protocol's schedule, so ` +
			`that the next action is not in step with the rounds. It takes up to one cycle in a cluster that has ` +
			`settled, and otherwise up to one round. Directly after "await settled" it does not wait again.`,
	},

	onProcesses("pause", timeline.Pause, stopAndAdd, NeedsSignals|InLab,
		"Freeze processes (SIGSTOP). Their machines still accept connections. The run allows a paused node to be "+
			`declared failed. To forbid that for node3, write "expect alive node3" just before "resume".`),
	onProcesses("resume", timeline.Resume, stopAndAdd, NeedsSignals|InLab, "Let paused processes continue."),
	onProcesses("interrupt", timeline.Interrupt, stopAndAdd, NeedsSignals|InLab,
		"Stop processes with one Ctrl-C (SIGINT)."),
	{
		Name: "leave", Usage: "NODE...", Group: stopAndAdd, least: 1, most: -1, Traits: NeedsSignals,
		Verb: timeline.Leave, read: readNodes,
		Help: "Make nodes leave the cluster gracefully (SIGTERM). A paused node leaves when it is resumed. Needs swim " +
			"or library, or a gossip protocol with +agree or monitor=off.",
	},
	{
		Name: Rollout, Usage: "NODE... [every D]", Group: stopAndAdd, least: 1, most: -1, Traits: NeedsSignals,
		Help: `Replace nodes one at a time, by their numbers: "leave", "restart" and "await alive" for each. With ` +
			"every, a node leaves no sooner than D after the previous one did. Works wherever leave does.",
	},
	onProcesses("unplug", timeline.Unplug, stopAndAdd, DisturbsNetwork|IsCondition,
		"Kill processes as a power cut does: until a restart, calls to them time out instead of being refused."),
	{
		Name: "add", Group: stopAndAdd, Traits: InLab, Verb: timeline.Add, read: readAdd,
		Help: "Start one more node, named with the next number. Earlier lines about all links of a process, such as " +
			`"cut node1 others" or "loss 10% to monitor", apply to its links too.`,
	},
	{
		Name: "machines", Usage: "N", Group: stopAndAdd, least: 1, most: 1, Traits: Setup | DisturbsNetwork,
		Help: `Spread the nodes over N machines, before or after the cluster line. Then "kill machine 2" kills all ` +
			`nodes of that machine at once, and "restart machine 2" brings them back.`,
	},

	{
		Name: "partition", Usage: "NAME[,NAME...]...", Group: breakNetwork, least: 1, most: -1,
		Traits: networkFault | OnNodes | InLab, Verb: timeline.Partition, read: readPartition,
		Help: "Cut these groups off from each other and from all other processes. Each argument " +
			"is one group: \"partition node1..node4\" splits eight nodes in half, and \"partition node1,node2 " +
			"node3\" cuts off a pair and a single node. It does not matter whether you name the monitor's side or the " +
			"other. \"Partitions\" in docs/SCENARIOS.md says which nodes count as down.",
	},
	{
		Name: "cut", Usage: "FROM TO", Group: breakNetwork, least: 2, most: 2, Traits: networkFault,
		Verb: timeline.Cut, read: readCut,
		Help: "Drop everything that FROM sends to TO, including its responses. Each may be a list such as " +
			`node1,node4..node6, or "others".`,
	},
	{
		Name: "loss", Usage: "SHARE [from|to NAME...]", Group: breakNetwork, least: 1, most: -1,
		Traits: networkFault | InLab, Verb: timeline.Loss, read: readLoss,
		Help: "Drop this fraction of the messages between nodes, such as 0.1 or 10%. With " +
			"from or to, it applies to all that these processes send or receive.",
	},
	{
		Name: "heal", Group: breakNetwork, Traits: DisturbsNetwork | InLab, Verb: timeline.Heal,
		Help: "End the partition, all cuts and all loss, except the loss that --loss has set.",
	},
	{
		Name: "mend", Usage: "[FROM TO | from NAME... | to NAME...]", Group: breakNetwork, most: -1,
		Traits: DisturbsNetwork, Verb: timeline.Mend, read: readMend,
		Help: "Undo one cut or one loss. Without names, end the partition.",
	},

	{
		Name: "calm", Usage: "D", Group: measure, least: 1, most: 1,
		Help: `Let the time D pass, and add it to the measurement window for rates such as "observers wrong".`,
	},
	{
		Name: "allow", Usage: "dead NAME... | alive NAME...", Group: measure, least: 2, most: -1,
		subjects: []subcommand{{"dead", 0}, {"alive", 0}},
		Help: "Allow wrong verdicts on these nodes from now on. \"others\" includes nodes that are added later.\n" +
			"  dead     a judge may declare them failed, although they run\n" +
			"  alive    a judge may still consider them alive at the end, although they were killed",
	},
	{
		Name: "faulty", Usage: "NAME...", Group: measure, least: 1, most: -1,
		Help: "Mark nodes as partly broken, so that any verdict on them or by them is allowed. The run counts how " +
			"often the verdicts on them change, and how many healthy nodes are declared failed, from the first such " +
			"line on. A faulty node counts as running even while it is paused or cut off.",
	},
	{
		Name: "converge", Usage: "monitor|nodes D [HOLD]", Group: measure, least: 2, most: 3,
		Help: "Fail unless all verdicts of the monitor, or of the nodes, are correct within D of the last change, " +
			"and stay correct for the time HOLD. If D has passed already, they must be correct now. " +
			"Each killed node must be declared failed. Either verdict is correct for a node that is paused or cut " +
			"off, or that runs while its own link to the monitor is disturbed.",
	},

	{
		Name: Repeat, Usage: "N WORD... [; WORD...]...", Group: other, least: 2, most: -1,
		Help: `Run commands N times (1 to 1000), as in "repeat 5 restart node2 ; sleep 3s".`,
	},
	{Name: "rekey", Group: other, Verb: timeline.Rekey, Help: "Replace the cluster's shared key while it runs."},

	inSimulator(timeline.Network, "peers|servers lose SHARE | duplicate SHARE | delay SHARE D", 3, 4, readNetwork,
		"Disturb this fraction of the messages between nodes (peers), or with monitor and provider (servers)."),
	inSimulator(timeline.Slow, "NODE D", 2, 2, readNodeSpan,
		"Make a node take the time D for each event. 0s makes it fast again."),
	inSimulator(timeline.Clock, "NODE [-]D", 2, 2, readNodeSpan, "Move a node's wall clock forward or back."),
	inSimulator(timeline.Distance, "FROM TO D", 3, 3, readDistance,
		"Add D to the round-trip time between the nodes FROM and the nodes TO."),
	inSimulator(timeline.Calls, "FROM TO drop|refuse|hang|pass", 3, 3, readCalls,
		"Break the calls from the nodes FROM to the nodes TO, but not the calls back. With drop, connecting times out. "+
			"With hang, calls connect but get no answer. pass repairs them."),
	inSimulator(timeline.Redirect, "NODE OTHER", 2, 2, readRedirect,
		"Make a dead node's name resolve to another node, until it restarts."),
	inSimulator(timeline.Ghosts, "N", 1, 1, readGhosts,
		"Make the provider list N names whose hosts never answer."),
}

// The groups of the help.
const (
	runTest       = "Run a test"
	stopAndAdd    = "Stop and add processes"
	breakNetwork  = "Break and repair the network"
	measure       = "Measure, and allow wrong verdicts"
	other         = "Other commands"
	onlySimulated = "Only in the simulator (backend sim)"
)

const networkFault = DisturbsNetwork | NeedsBackend | IsCondition

// onProcesses returns the row of an action whose arguments are names of processes.
func onProcesses(name string, verb timeline.Verb, group string, traits CommandTraits, help string) Command {
	return Command{
		Name: name, Usage: "NAME...", Help: help, Group: group, least: 1, most: -1, Traits: traits | OnNodes,
		Verb: verb, read: readProcesses,
	}
}

// inSimulator returns the row of an action that only the simulator has.
func inSimulator(verb timeline.Verb, usage string, least, most int, read argumentReader, help string) Command {
	return Command{
		Name: string(verb), Usage: usage, Help: help, Group: onlySimulated, least: least, most: most, Traits: SimOnly,
		Verb: verb, read: read,
	}
}

const awaitHelp = `Wait until a condition is true, and fail if that took longer than D, even if the line runs much ` +
	`later. Rule 3 below says from when D counts. For dead and alive, the default is "bound" (see Durations).
  joined            all nodes have heard of each other; without a monitor,
                    or with a plug-in detector, each also considers all
                    others alive
  settled           they have joined, and reached the steady state; ends
                    at a random point of the protocol's schedule
  results           the test case has written its result
  dead, alive       the monitor has declared the nodes failed, or alive
  menu              the monitor has printed a matching text since the
                    last line that was typed there. Its lines about a node
                    count only after that node's last fault or repair`

const expectHelp = `Fail unless a condition is true.
  dead, alive       the monitor now considers the nodes failed, or alive
  rules             nodes and monitor follow the protocol's definition;
                    checked at the end, for the whole run
  results           N test cases have ended
  observers-wrong   nodes suspect a running peer at most P% of the time;
                    70%..80% is a range. It covers the calm lines since
                    the last such check
These conditions are about the result of the last test case:
  case, nodes       its number, and the size of the cluster
  victims           the nodes that failed or came back
  within            it came at most D after the kill or restart
  false-failures    how often a running node was declared failed; the
                    count in results.txt is accepted too
  false-suspicions  how often a node suspected a running peer
  disputed          how many nodes the case gave up waiting for
  gossip            new heartbeats spread among the nodes meanwhile
  figures           its time and its message count are plausible`
