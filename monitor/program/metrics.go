package program

import (
	"strconv"

	"gossiprpc/internal/metrics"
	"gossiprpc/monitor/core"
	"gossiprpc/monitor/testcase"
)

// mostNodeSeries limits how many nodes have metrics of their own: the first in join order. A
// process should not give Prometheus thousands of series.
const mostNodeSeries = 1024

var (
	nodesKind           = metrics.Gauge("gossip_monitor_nodes", "Nodes by the monitor's verdict: alive or failed.", "verdict")
	deafKind            = metrics.Gauge("gossip_monitor_deaf", "1 while the monitor hears fewer than half of the nodes.")
	runningKind         = metrics.Gauge("gossip_monitor_case_running", "1 while this test case runs.", "case")
	caseSecondsKind     = metrics.Gauge("gossip_monitor_case_age_seconds", "Seconds since the running test case began; 0 if none is running.")
	messagesKind        = metrics.Counter("gossip_monitor_messages_total", "Messages that the nodes have reported.")
	trafficKind         = metrics.Counter("gossip_monitor_traffic_bytes_total", "Bytes of gossip that the nodes have reported.")
	falseFailuresKind   = metrics.Counter("gossip_monitor_false_failures_total", "Failure verdicts withdrawn although the node had not restarted.")
	falseSuspicionsKind = metrics.Counter("gossip_monitor_false_suspicions_total", "Suspicions that an observer withdrew although the node had not restarted.")

	failedKind     = metrics.Gauge("gossip_monitor_node_failed", "1 while the node is declared failed.", "node")
	eligibleKind   = metrics.Gauge("gossip_monitor_node_eligible", "1 while the node's opinion counts.", "node")
	ageKind        = metrics.Gauge("gossip_monitor_node_heartbeat_age_seconds", "Seconds since the node's last heartbeat.", "node")
	suspectingKind = metrics.Gauge("gossip_monitor_node_suspecting_observers", "Eligible observers that suspect the node.", "node")
	observersKind  = metrics.Gauge("gossip_monitor_node_observers", "Eligible observers of the node.", "node")
)

func samples(v core.Vitals, yield func(metrics.Sample)) {
	failed := 0
	for i, n := range v.Nodes {
		if n.Failed {
			failed++
		}
		if i >= mostNodeSeries {
			continue
		}
		name := string(n.Address)
		yield(failedKind.Of(metrics.Bit(n.Failed), name))
		yield(eligibleKind.Of(metrics.Bit(n.Eligible), name))
		yield(suspectingKind.Of(float64(n.Suspecting), name))
		yield(observersKind.Of(float64(n.Observers), name))
		if !n.HeartbeatAt.IsZero() {
			yield(ageKind.Of(v.Now.Sub(n.HeartbeatAt).Seconds(), name))
		}
	}
	yield(nodesKind.Of(float64(len(v.Nodes)-failed), "alive"))
	yield(nodesKind.Of(float64(failed), "failed"))
	yield(deafKind.Of(metrics.Bit(v.Deaf)))
	for _, c := range testcase.All() {
		yield(runningKind.Of(metrics.Bit(v.Case == c), strconv.Itoa(int(c))))
	}
	age := 0.0
	if v.Case != 0 {
		age = v.Now.Sub(v.Began).Seconds()
	}
	yield(caseSecondsKind.Of(age))
	yield(messagesKind.Of(float64(v.Totals.Messages)))
	yield(trafficKind.Of(float64(v.Totals.Bytes)))
	yield(falseFailuresKind.Of(float64(v.Totals.FalseFailures)))
	yield(falseSuspicionsKind.Of(float64(v.Totals.FalseSuspicions)))
}
