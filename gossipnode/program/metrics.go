package program

import (
	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/process"
	"gossiprpc/internal/metrics"
)

var (
	infoKind       = metrics.Gauge("gossip_node_info", "Always 1. Present after the node has joined the provider.", "protocol")
	knownKind      = metrics.Gauge("gossip_node_known_nodes", "Number of other nodes that this node knows.")
	suspectedKind  = metrics.Gauge("gossip_node_suspected_nodes", "Number of other nodes that this node suspects.")
	generationKind = metrics.Gauge("gossip_node_generation_timestamp_seconds", "The node's generation: when it started, in Unix time.")
	callsKind      = metrics.Gauge("gossip_node_peer_calls", "Calls to other nodes under way.")
	monitorKind    = metrics.Gauge("gossip_node_monitor_up", "0 if the last call to the monitor got no answer, otherwise 1.")
	providerKind   = metrics.Gauge("gossip_node_provider_up", "0 if the last call to the provider got no answer, otherwise 1.")
	verdictsKind   = metrics.Gauge("gossip_node_members", "Members of the cluster by this node's verdict. Only with --agree or swim.", "verdict")
	cutOffKind     = metrics.Gauge("gossip_node_cut_off",
		"1 while the node declares nobody failed: it waits for a majority, is below its quorum, or no peer can call it. "+
			"Always 0 with swim.")
	heartbeatsKind = metrics.Counter("gossip_node_heartbeats_total", "The node's own heartbeat counter.")
	messagesKind   = metrics.Counter("gossip_node_messages_total", "Messages, counted as in the original.")
	sentKind       = metrics.Counter("gossip_node_sent_bytes_total", "Bytes of requests sent to other nodes.")
)

func samples(v process.Vitals, yield func(metrics.Sample)) {
	if v.Protocol != "" {
		yield(infoKind.Of(1, v.Protocol))
		yield(generationKind.Of(float64(v.Generation)))
	}
	yield(knownKind.Of(float64(v.Known)))
	yield(suspectedKind.Of(float64(v.Suspected)))
	yield(callsKind.Of(float64(v.Calls)))
	yield(monitorKind.Of(metrics.Bit(!v.MonitorAway)))
	yield(providerKind.Of(metrics.Bit(!v.ProviderAway)))
	if v.Verdicts != nil {
		verdictSamples(*v.Verdicts, yield)
	}
	yield(heartbeatsKind.Of(float64(v.Heartbeat)))
	yield(messagesKind.Of(float64(v.Messages)))
	yield(sentKind.Of(float64(v.Sent)))
}

func verdictSamples(v agreement.Verdicts, yield func(metrics.Sample)) {
	count := map[agreement.Status]int{}
	for _, m := range v.Members {
		count[m.Status]++
	}
	for status := agreement.Running; status <= agreement.Gone; status++ {
		yield(verdictsKind.Of(float64(count[status]), status.String()))
	}
	yield(cutOffKind.Of(metrics.Bit(v.CutOff)))
}
