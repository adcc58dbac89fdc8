// Package figures keeps the measurements that the pages publish. Each CSV file here comes from one command in
// measure.sh. A page marks a table by the line <!--table:NAME-->, and this command writes it from the files:
//
//	go test ./docs/figures -rewrite
//
// Without the flag, the test fails if a page differs.
package figures

// Columns of the files that gossiprpc compare writes.
const (
	verdict       = "verdict_s_mean"
	firstVerdict  = "first_verdict_s_mean"
	falseVerdicts = "false_verdicts_per_hour_mean"
	wrong         = "wrong_suspicion_percent_mean"
	sent          = "wire_bytes_per_node_s_mean"
	changes       = "verdict_changes_mean"
	faultyFailed  = "faulty_node_verdicts_mean"
	healthyFailed = "healthy_nodes_failed_mean"
)

// headline is README's table. Only its figures may also stand in other tables.
const headline = "headline"

// tables has all published tables by their names.
var tables = map[string]table{
	headline: {
		corner: "8 members, default settings, means of {runs} runs", file: "systems",
		rows: []side{
			under("a machine without power is found in, s", verdict, "power"),
			under("a process that hangs is found in, s", verdict, "hang"),
			under("bytes a second from a member at rest", sent, "power"),
		},
		columns: []side{
			contestant("library").as("our Go library"), contestant("memberlist").as("memberlist 0.7"),
			contestant("redis").as("Redis Cluster 7.0"), contestant("erlang").as("Erlang 25"),
		},
	},
	"library": {
		corner: "8 members in containers, means of {runs} runs", file: "library",
		rows: []side{
			under("a crash is found in, s", verdict, "crash"),
			under("a machine without power, s", verdict, "power").from("systems"),
			under("a quarter of the machines without power, s", verdict, "rack"),
			under("a process that hangs, s", verdict, "hang").from("systems"),
			under("verdicts in a pause of 5 s", faultyFailed, "pause"),
			under("verdicts with a cable out for 2 s", faultyFailed, "blip"),
			under("verdicts about a member that loses 80 % of its packets", faultyFailed, "lossy"),
			under("healthy members declared failed meanwhile", healthyFailed, "lossy"),
			under("bytes a second from a member at rest", sent, "power").from("systems"),
		},
		columns: []side{contestant("library").as("this library"), contestant("memberlist").as("memberlist 0.7")},
	},
	"systems": {
		corner: "8 members, {runs} runs", file: "systems",
		rows: contestants(
			"library:speed=2", "library", "library:speed=0.25",
			"memberlist:speed=2", "memberlist", "memberlist:speed=0.25",
			"redis:node-timeout=2s", "redis:node-timeout=5s", "redis",
			"erlang:net-ticktime=4s", "erlang:net-ticktime=15s", "erlang"),
		columns: []side{
			under("dead machine found, s", verdict, "power").withInterval(),
			under("longest pause forgiven, s", firstVerdict, "hang").withInterval(),
			under("hung process found, s", verdict, "hang"),
			under("bytes/s at rest", sent, "power"),
		},
	},
	"detectors": {
		corner: "32 nodes, {runs} seeds", file: "detectors",
		rows: []side{
			judged("random", "monitor"), judged("rr", "monitor"), judged("brr", "monitor"), judged("scrr", "monitor"),
			judged("brr", "nodes"), judged("swim", "nodes"), judged("swim+2002", "nodes"), judged("library", "nodes"),
		},
		columns: []side{
			under("crash found, s", verdict, "crash").withInterval(),
			under("under `loss`", verdict, "loss"),
			under("under `slow`", verdict, "slow"),
			under("false verdicts an hour, at worst", falseVerdicts, "crash", "loss", "slow"),
			under("observers wrong, %", wrong, "crash"),
			under("bytes/s at rest", sent, "crash"),
			under("under `loss` or `slow`", sent, "loss", "slow"),
		},
	},
	"gossip": {
		corner: "8 nodes, {runs} seeds", file: "gossip",
		rows: []side{
			gossiping("random", "1").as("all gossip lost"),
			gossiping("random", "0"), gossiping("rr", "0"), gossiping("brr", "0"), gossiping("scrr", "0"),
		},
		columns: []side{
			{title: "crash found, s", column: verdict, where: filter{"cut": {"node2"}}, interval: true},
			{title: "false verdicts, one node cut", column: faultyFailed, where: filter{"cut": {"node2"}}},
			{title: "four cut", column: faultyFailed, where: filter{"cut": {"node2..node5"}}},
		},
	},
	"rules": {
		corner: "32 nodes with a monitor, {runs} seeds", file: "rules",
		rows: contestants("rr+emission", "brr+emission", "random+phi", "rr+emission+phi", "brr+emission+phi:1"),
		columns: []side{
			under("crash found, s", verdict, "crash").withInterval(), under("observers wrong, %", wrong, "crash"),
		},
	},
	"hard": {
		corner: "8 nodes, {runs} runs", file: "hard",
		rows: []side{
			under("`crash`: a process ends; seconds to the verdict", verdict, "crash"),
			under("`power`: a machine falls silent", verdict, "power"),
			under("`rack`: a quarter of the machines do", verdict, "rack"),
			under("`loss`: a crash, while 5 % of all messages are lost", verdict, "loss"),
			under("`slow`: a crash, while a quarter of the nodes stall for 5 s of 10", verdict, "slow"),
			under("`pause`: a stall of 5 s; changes of verdict", changes, "pause"),
			under("`blip`: a cable is out for 2 s", changes, "blip"),
			under("`lossy`: a node loses 80 % of what it sends, for a minute", changes, "lossy"),
			under("`deaf`: a node receives nothing for 20 s, twice", changes, "deaf"),
			under("`link`: two neighbours are cut apart for a minute", changes, "link"),
			under("false verdicts an hour, at worst", falseVerdicts, "crash", "loss", "slow"),
			under("healthy nodes failed, at worst", healthyFailed,
				"crash", "power", "rack", "loss", "slow", "pause", "blip", "lossy", "deaf", "link"),
			under("bytes/s at rest", sent, "crash"),
		},
		columns: []side{
			judged("random", "monitor"), judged("brr", "monitor"),
			contestant("brr").as("the same in containers").from("containers").withGaps(), judged("swim", "nodes"),
			judged("library", "nodes"),
		},
	},
	"bench": {
		corner: "work", file: "bench",
		rows: []side{
			work("read a digest of 32 nodes, beside Python's `xmlrpc`", "read receiveGossip(32)", "Python's xmlrpc"),
			work("the same, beside kolo/xmlrpc", "read receiveGossip(32)", "kolo"),
			work("write it, beside Python", "write receiveGossip(32)", "Python's xmlrpc"),
			work("the same, beside kolo/xmlrpc", "write receiveGossip(32)", "kolo"),
			work("serve it, beside Python's threaded server", "serve receiveGossip(32)", "Python's server"),
			work("take a fault vector, beside the original's monitor (estimated)",
				"updateSuspectMatrix(32)", "the original, reckoned"),
			work("run a node among 8, beside a Python node", "a node of 8 at rest, processor time", "Python's node"),
			work("the same, in memory", "a node of 8 at rest, memory", "Python's node"),
		},
		columns: []side{{title: "the other takes so many times as much", column: "ratio"}},
	},
	"scale": {
		corner: "`brr`, one run", file: "scale",
		rows: []side{
			{title: "all know each other after the last start, s", column: "joined_s"},
			{title: "a death is found, s", column: "death_s"},
			{title: "all nodes at rest, cores", column: "nodes_cores"},
			{title: "their memory, MB", column: "nodes_bytes", unit: 1e6},
			{title: "the monitor, cores", column: "monitor_cores"},
			{title: "its memory, MB", column: "monitor_bytes", unit: 1e6},
			{title: "the provider, cores", column: "provider_cores"},
			{title: "bodies of a node's gossip, bytes/s", column: "sent_bytes_s"},
		},
		columns: []side{{title: "1,000 nodes", where: filter{"nodes": {"1000"}}}},
	},
}

func under(title, column string, conditions ...string) side {
	return side{title: title, column: column, where: filter{"condition": conditions}}
}

func contestant(name string) side {
	return side{title: "`" + name + "`", where: filter{"contestant": {name}}}
}

func contestants(names ...string) (all []side) {
	for _, name := range names {
		all = append(all, contestant(name))
	}
	return all
}

func judged(name, judge string) side {
	return side{title: "`" + name + "`, " + judge, where: filter{"contestant": {name}, "verdict_by": {judge}}}
}

func gossiping(protocol, lost string) side {
	return side{title: "`" + protocol + "`", where: filter{"protocol": {protocol}, "lost": {lost}}}
}

func work(title, what, peer string) side {
	return side{title: title, where: filter{"what": {what}, "peer": {peer}}}
}
