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

// headline begins the names of README's tables. They only quote cells of other tables, whose page has the method.
const headline = "headline-"

// tables has all published tables by their names.
var tables = map[string]table{
	headline + "protocols": {
		corner: "32 nodes, {runs} runs", file: "detectors",
		rows: []side{
			under("detection time (s)", verdict, "crash"),
			under("healthy peers that a node suspects, on average (%)", wrong, "crash"),
		},
		columns: []side{
			judged("random", "monitor").as("`random`"), judged("scrr", "monitor").as("`scrr`"),
			judged("brr", "monitor").as("`brr`"), judged("rr", "monitor").as("`rr`"),
		},
	},
	headline + "library": {
		corner: "8 containers, {runs} runs", file: "systems",
		rows: []side{
			under("time to detect a power loss (s)", verdict, "power").withInterval(),
			under("pause until the first verdict (s)", firstVerdict, "hang").withInterval(),
			under("time to detect a hung process (s)", verdict, "hang").withInterval(),
		},
		columns: contestants("library", "memberlist"),
	},
	"library": {
		corner: "8 members in containers, {runs} runs", file: "library",
		rows: []side{
			under("verdicts about that member, by each healthy one", faultyFailed, "lossy").withInterval(),
			under("healthy members declared failed", healthyFailed, "lossy").withInterval(),
		},
		columns: contestants("library", "memberlist"),
	},
	"rack": {
		corner: "48 members in containers, {runs} runs", file: "rack",
		rows:    []side{under("time to detect the power loss of 12 (s)", verdict, "rack").withInterval()},
		columns: contestants("library", "memberlist"),
	},
	"systems": {
		corner: "8 members, {runs} runs", file: "systems",
		rows: contestants(
			"library:speed=2", "library", "library:speed=0.25",
			"memberlist:speed=2", "memberlist", "memberlist:speed=0.25",
			"redis:node-timeout=2s", "redis:node-timeout=5s", "redis",
			"erlang:net-ticktime=4s", "erlang:net-ticktime=15s", "erlang"),
		columns: []side{
			under("time to detect a power loss (s)", verdict, "power").withInterval(),
			under("pause until the first verdict (s)", firstVerdict, "hang").withInterval(),
			under("time to detect a hung process (s)", verdict, "hang"),
			under("traffic per node in steady state (bytes/s)", sent, "power"),
		},
	},
	"detectors": {
		corner: "32 nodes, {runs} runs", file: "detectors",
		rows: []side{
			judged("random", "monitor"), judged("rr", "monitor"), judged("brr", "monitor"), judged("scrr", "monitor"),
			judged("brr", "nodes"), judged("swim", "nodes"), judged("swim+2002", "nodes"), judged("library", "nodes"),
		},
		columns: []side{
			under("detection time (s)", verdict, "crash").withInterval(),
			under("with loss (s)", verdict, "loss"),
			under("with slow nodes (s)", verdict, "slow"),
			under("false failures per hour, worst of `crash`, `loss`, `slow`", falseVerdicts, "crash", "loss", "slow"),
			under("observers wrong (%)", wrong, "crash"),
			under("traffic per node in steady state (bytes/s)", sent, "crash"),
			under("traffic per node, worst of `loss`, `slow` (bytes/s)", sent, "loss", "slow"),
		},
	},
	"gossip": {
		corner: "8 nodes, {runs} runs", file: "gossip",
		rows: []side{
			gossiping("random", "1").as("no gossip"),
			gossiping("random", "0"), gossiping("rr", "0"), gossiping("brr", "0"), gossiping("scrr", "0"),
		},
		columns: []side{
			{title: "detection time (s)", column: verdict, where: filter{"cut": {"node2"}}, interval: true},
			{title: "false failures, 1 link cut", column: faultyFailed, where: filter{"cut": {"node2"}}},
			{title: "false failures, 4 links cut", column: faultyFailed, where: filter{"cut": {"node2..node5"}}},
		},
	},
	"rules": {
		corner: "32 nodes with a monitor, {runs} runs", file: "rules",
		rows: contestants("rr+emission", "brr+emission", "random+phi", "rr+emission+phi", "brr+emission+phi:1"),
		columns: []side{
			under("detection time (s)", verdict, "crash").withInterval(), under("observers wrong (%)", wrong, "crash"),
		},
	},
	"hard": {
		corner: "8 nodes, {runs} runs", file: "hard",
		rows: []side{
			under("`crash`: a process crashes (s)", verdict, "crash"),
			under("`power`: a machine loses power (s)", verdict, "power"),
			under("`rack`: a quarter of the machines lose power (s)", verdict, "rack"),
			under("`loss`: a crash, while 5 % of all messages are lost (s)", verdict, "loss"),
			under("`slow`: a crash, while a quarter of the nodes stall for 5 s in every 10 (s)", verdict, "slow"),
			under("`pause`: a process stalls for 5 s (changes)", changes, "pause"),
			under("`blip`: a node's network is down for 2 s (changes)", changes, "blip"),
			under("`lossy`: a node loses 80 % of what it sends, for a minute (changes)", changes, "lossy"),
			under("`deaf`: a node receives nothing for 20 s, twice (changes)", changes, "deaf"),
			under("`link`: the link between two nodes is down for a minute (changes)", changes, "link"),
			under("false failures per hour, worst of `crash`, `loss`, `slow`", falseVerdicts, "crash", "loss", "slow"),
			under("healthy nodes declared failed, worst condition", healthyFailed,
				"crash", "power", "rack", "loss", "slow", "pause", "blip", "lossy", "deaf", "link"),
			under("traffic per node in steady state (bytes/s)", sent, "crash"),
		},
		columns: []side{
			judged("random", "monitor"), judged("brr", "monitor"),
			contestant("brr").as("`brr` in containers").from("containers").withGaps(), judged("swim", "nodes"),
			judged("library", "nodes"),
		},
	},
	"scale": {
		corner: "`brr`, one run", file: "scale",
		rows: []side{
			{title: "time from the last node's start until all know each other (s)", column: "joined_s"},
			{title: "detection time (s)", column: "death_s"},
			{title: "CPU of all nodes in steady state (cores)", column: "nodes_cores"},
			{title: "memory of all nodes (MB)", column: "nodes_bytes", unit: 1e6},
			{title: "CPU of the monitor (cores)", column: "monitor_cores"},
			{title: "memory of the monitor (MB)", column: "monitor_bytes", unit: 1e6},
			{title: "CPU of the provider (cores)", column: "provider_cores"},
			{title: "gossip sent per node, without headers (bytes/s)", column: "sent_bytes_s"},
		},
		columns: []side{{title: "500 nodes", where: filter{"nodes": {"500"}}}},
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
