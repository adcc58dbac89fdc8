package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// word is one command of the script language.
type word struct {
	usage string // arguments, as shown to people
	help  string
	least int // minimum number of arguments
	most  int // maximum number of arguments; -1 for any number
	run   func(*run, []string) error
}

// words returns the script language without testscript's own commands. It is a function
// because the code of the words refers back to it.
func words() map[string]word {
	return withPlanWords(map[string]word{
		"cluster": {
			"N PROTOCOL [heartbeat=D] [gossip=D] [fail=D] [align=BOOL] [freshness=arrival|emission] [detector=timeout|phi|phi:THRESHOLD] " +
				"[seed=N] [tls=on|off] [key=new] [monitor=off]",
			"start monitor, provider and N nodes; tls=on gives them certificates, key=new one shared key",
			2, 12, (*run).startCluster,
		},
		"await": {
			"joined | settled | results | dead NAME... | alive NAME... | menu REGEXP, each with [within D]",
			"wait until this is true; settled means joined, and no handshake due", 1, -1, onCluster((*run).await),
		},
		"machines": {
			"N", "spread the nodes over N machines, before or after the cluster line; kill machine 2 then ends all nodes of one " +
				"machine at the same instant, and restart machine 2 brings them back",
			1, 1, (*run).machines,
		},
		"kill":      {"NAME...", "end processes at once (SIGKILL)", 1, -1, (*run).kill},
		"interrupt": {"NAME...", "end processes with one Ctrl-C", 1, -1, (*run).interrupt},
		"restart":   {"NAME...", "start processes again; those that still run are killed first", 1, -1, (*run).restart},
		"add":       {"", "start one more node; its name has the next number", 0, 0, onCluster((*run).add)},
		"pause":     {"NAME...", "stop processes without ending them; their machines accept connections", 1, -1, (*run).pause},
		"resume":    {"NAME...", "resume paused processes", 1, -1, (*run).resume},
		"partition": {
			"NAME[,NAME...]...", "cut these groups off from each other and from all others",
			1, -1, onCluster((*run).partition),
		},
		"unplug": {
			"NAME...", "end processes with their machines: calls get no answer and no refusal, until restart",
			1, -1, (*run).unplug,
		},
		"cut": {
			"FROM TO", "drop everything that FROM sends to TO, including its responses; each may be a list such as " +
				"node1,node4..node6, or others", 2, 2, onCluster((*run).cut),
		},
		"loss": {
			"SHARE [from|to NAME...]", "drop this share of the messages between nodes, such as 0.1 or 10%; or of all " +
				"that these processes send or receive", 1, -1, onCluster((*run).loss),
		},
		"mend": {
			"[FROM TO | from NAME... | to NAME...]", "end this cut or this loss; without names, end the partition",
			0, -1, onCluster((*run).mend),
		},
		"heal": {"", "end partition, cuts and loss", 0, 0, onCluster((*run).heal)},
		"menu": {
			"TEXT...", "enter a line at the monitor's menu; names of nodes are replaced by their addresses",
			1, -1, onCluster((*run).menu),
		},
		"rekey": {"", "change the key of a cluster that has one, while it runs", 0, 0, onCluster((*run).rekey)},
		"sleep": {"D", "let time pass", 1, 1, onCluster((*run).sleep)},
		"calm": {
			"D", "let time pass, and give rates such as observers wrong for this time only",
			1, 1, onCluster((*run).calm),
		},
		"repeat": {
			"N WORD... [; WORD...]...", "run these words N times, 1 to 1000", 2, -1, (*run).repeat,
		},
		"faulty": {
			"NAME...", "allow verdicts about these half-broken nodes, count their changes, and count the healthy nodes " +
				"that are declared failed", 1, -1, onCluster((*run).faulty),
		},
		"allow": {
			"dead NAME...", "do not fail if the monitor declares these running nodes dead",
			2, -1, onCluster((*run).allow),
		},
		"expect": {
			"case N | nodes N | victims NAME... | within D | false-failures N | false-suspicions N | " +
				"disputed N | gossip | figures (of the last result); results N | dead NAME... | alive NAME... | " +
				"observers-wrong P%",
			"fail unless this is true; observers-wrong 5% means at most 5 %, and 70%..80% is a range; gossip means that " +
				"new heartbeats spread during the case, and figures that its time and messages fit the harness's clock",
			2, -1, onCluster((*run).expect),
		},
	})
}

// onCluster returns a word's function that fails if the script has not started a cluster yet.
func onCluster(do func(*run, []string) error) func(*run, []string) error {
	return func(r *run, args []string) error {
		if r.cluster == nil {
			return errNoCluster
		}
		return do(r, args)
	}
}

// engineWords are testscript's own commands. Its kill, which ends background commands, is
// left out, because here kill ends processes of the cluster.
var engineWords = strings.Fields("cd chmod cmp cmpenv cp env exec exists grep mkdir mv rm skip stderr stdin stdout " +
	"stop symlink ttyin ttyout unix2dos unquote wait")

func knownWords() string {
	return ownWords() + "; or testscript's " + strings.Join(engineWords, ", ")
}

// Words returns a description of the script language for people, with an entry for each word.
func Words() string {
	var b strings.Builder
	table := words()
	for _, name := range slices.Sorted(maps.Keys(table)) {
		w := table[name]
		fmt.Fprintf(&b, "  %s\n      %s\n", strings.TrimSpace(name+" "+w.usage), w.help)
	}
	return b.String() + `
Names: node1, node2 and so on, ranges such as node2..node4, newest (the last
node), others (all nodes that are not down, paused or cut off), machine 2 (all
its nodes), monitor and provider. $LAST, $LAST2 and $LAST3 are the names of the
last nodes.

Machines are groups of nodes on one computer, and real machines on Kubernetes
and over SSH. Machine 1 runs node1. The monitor and the provider do not die with
a machine.

Durations D are terms joined by '+': 20s (divided by SPEED), fail, 2*gossip,
heartbeat, and bound (the time within which the monitor must react to the last
act, or case 3 must end). Counts N may be ranges such as 0..3.

A line may begin with conditions: a backend, as in [sim] or [!ssh]; [partition]
[cut] [loss] [unplug] are true where these words work, and [monitor] if the
cluster has one. If not, a node is dead if all others say so.

$PROTOCOL, $NODES and $SPEED come from the settings or the cluster line.
$BEGIN is settled, or joined in clusters of more than 32 nodes; BEGIN sets it.

A node is alive if the monitor knows it, has not declared it dead, and has a
sign of its life. An expectation fails if the monitor does not know enough about
the node, and the message says so.

A run fails if the monitor declares a running node dead, unless the node was
down or paused for at least half of T_fail and came back less than T_fail ago.
If the machine stood still just before, the verdict is unknown.

Each run keeps its measures. Times count from a kill, pause or partition; of
several, the slowest counts. Rates count from await joined or await settled to
the end, or else in the last calm. An observer is wrong while it suspects a
running node.

testscript's own words: ` + strings.Join(engineWords, " ") + ".\n"
}
