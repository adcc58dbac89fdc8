package scenario

import (
	"maps"
	"strings"
)

// command is one command of the script language.
type command struct {
	usage string // arguments, as shown to people
	help  string
	least int // minimum number of arguments
	most  int // maximum number of arguments; -1 for any number
	run   func(*run, line) error
}

// commandTable returns the script language without testscript's own commands. It is a function
// because the code of the commands refers back to it.
func commandTable() map[string]command {
	all := map[string]command{
		"cluster": {
			"N PROTOCOL [heartbeat=D] [gossip=D] [fail=D] [align=BOOL] [freshness=arrival|emission] " +
				"[detector=timeout|phi|phi:THRESHOLD] [seed=N] [tls=on|off] [key=new] [monitor=off]",
			"Start a monitor, a provider and N nodes. tls=on gives them certificates, and key=new one shared key. " +
				"With monitor=off the nodes decide by themselves who has failed. With align=false each node times " +
				"its rounds from its own start, not by the clock.",
			2, 12, (*run).startCluster,
		},
		"await": {
			"joined | settled | results | dead NAME... | alive NAME... | menu REGEXP, each with [within D]",
			awaitHelp, 1, -1, checking((*checks).await),
		},
		"machines": {
			"N", `Spread the nodes over N machines, before or after the cluster line. Then "kill machine 2" kills all ` +
				`nodes of that machine at once, and "restart machine 2" brings them back.`,
			1, 1, runMachines,
		},
		"kill":      {"NAME...", "Kill processes at once (SIGKILL).", 1, -1, acting((*commands).kill)},
		"interrupt": {"NAME...", "Stop processes with one Ctrl-C (SIGINT).", 1, -1, acting((*commands).interrupt)},
		"restart": {
			"NAME...", "Start processes again. Any that still run are killed first.", 1, -1, acting((*commands).restart),
		},
		"add": {"", "Start one more node, named with the next number.", 0, 0, acting((*commands).add)},
		"pause": {
			"NAME...", "Freeze processes (SIGSTOP). Their machines still accept connections.",
			1, -1, acting((*commands).pause),
		},
		"resume": {"NAME...", "Let paused processes continue.", 1, -1, acting((*commands).resume)},
		"partition": {
			"NAME[,NAME...]...", "Cut these groups off from each other and from all other processes. Each argument " +
				"is one group: \"partition node1..node4\" splits eight nodes in half, and \"partition node1,node2 " +
				"node3\" cuts off a pair and a single node.",
			1, -1, acting((*commands).partition),
		},
		"unplug": {
			"NAME...", "Kill processes as a power cut does: until a restart, calls to them time out instead of " +
				"being refused.", 1, -1, acting((*commands).unplug),
		},
		"cut": {
			"FROM TO", "Drop everything that FROM sends to TO, including its responses. Each may be a list such as " +
				`node1,node4..node6, or "others".`, 2, 2, acting((*commands).cut),
		},
		"loss": {
			"SHARE [from|to NAME...]", "Drop this fraction of the messages between nodes, such as 0.1 or 10%. With " +
				"from or to, it applies to all that these processes send or receive.", 1, -1, acting((*commands).loss),
		},
		"mend": {
			"[FROM TO | from NAME... | to NAME...]", "Undo one cut or one loss. Without names, end the partition.",
			0, -1, acting((*commands).mend),
		},
		"heal": {"", "End the partition, all cuts and all loss.", 0, 0, acting((*commands).heal)},
		"menu": {
			"TEXT...", `Type a line at the monitor's menu: "menu 1" starts test case 1 (one node dies), 2 is for ` +
				"two deaths and 3 for a return. Names of nodes are replaced by their addresses.",
			1, -1, runMenu,
		},
		"rekey": {"", "Replace the cluster's shared key while it runs.", 0, 0, acting((*commands).rekey)},
		"sleep": {
			"D | random", `Let the time D pass. "sleep random" waits for a random point of the protocol's schedule, so ` +
				`that the next action is not in step with the rounds. It takes up to one cycle in a cluster that has ` +
				`settled, and otherwise up to one round. Directly after "await settled" it does not wait again.`,
			1, 1, runSleep,
		},
		"calm": {
			"D", `Let the time D pass, and use it as the measurement window for rates such as "observers wrong".`,
			1, 1, runCalm,
		},
		"repeat": {
			"N WORD... [; WORD...]...", `Run commands N times (1 to 1000), as in "repeat 5 restart node2 ; sleep 3s".`,
			2, -1, runRepeat,
		},
		"faulty": {
			"NAME...", "Mark nodes as partly broken, so that any verdict about them is allowed. The run counts how " +
				"often those verdicts change, and how many healthy nodes are declared failed.",
			1, -1, checking((*checks).faulty),
		},
		"allow": {
			"dead NAME...", "Do not fail the run if the monitor declares these running nodes failed.",
			2, -1, checking((*checks).allow),
		},
		"expect": {
			"dead NAME... | alive NAME... | rules | results N | observers-wrong P% | case N | nodes N | " +
				"victims NAME... | within D | false-failures N | false-suspicions N | disputed N | gossip | figures",
			expectHelp, 2, -1, checking((*checks).expect),
		},
		"converge": {
			"monitor|nodes D [HOLD]",
			"Fail unless all verdicts of the monitor, or of the nodes, are correct within D of the last change, " +
				"and stay correct for the time HOLD. If D has passed already, they must be correct now.",
			2, 3, runConverge,
		},
	}
	maps.Copy(all, simCommands())
	return all
}

// beforeCluster has the commands that need no running cluster.
var beforeCluster = []string{"cluster", "machines", "repeat"}

func acting(do func(*commands, line) error) func(*run, line) error {
	return func(r *run, l line) error { return do(r.commands, l) }
}

func checking(do func(*checks, line) error) func(*run, line) error {
	return func(r *run, l line) error { return do(r.checks, l) }
}

func runMenu(r *run, l line) error {
	if err := r.commands.menu(l); err != nil {
		return err
	}
	return r.checks.traffic.typed()
}

func runSleep(r *run, l line) error { return r.sleeper.sleep(l) }

func runCalm(r *run, l line) error {
	return r.metrics.measureRates(func() error { return r.sleeper.sleepFor(l.args[0]) })
}

func runConverge(r *run, l line) error { return r.checks.verdicts.converge(l.args) }

// engineWords are testscript's own commands. Its kill, which ends background commands, is
// left out, because here kill ends processes of the cluster.
var engineWords = strings.Fields("cd chmod cmp cmpenv cp env exec exists grep mkdir mv rm skip stderr stdin stdout " +
	"stop symlink ttyin ttyout unix2dos unquote wait")

func knownWords() string {
	return ownWords() + "; or testscript's " + strings.Join(engineWords, ", ")
}
