# Test cases for alerts.yml: promtool test rules alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m # Prometheus' default
tests:
  - name: node2 fails after one minute, and returns after three
    interval: 1m
    input_series:
      - {series: 'gossip_monitor_node_failed{instance="m", node="node1:5000"}', values: 0 0 0 0}
      - {series: 'gossip_monitor_node_failed{instance="m", node="node2:5000"}', values: 0 1 1 0}
      - {series: 'gossip_monitor_nodes{instance="m", verdict="failed"}', values: 0 1 1 0}
      - {series: 'gossip_monitor_nodes{instance="m", verdict="alive"}', values: 2 1 1 2}
    alert_rule_test:
      - {eval_time: 30s, alertname: GossipNodeFailed}
      - eval_time: 1m
        alertname: GossipNodeFailed
        exp_alerts:
          - exp_labels: {severity: critical, instance: m, node: "node2:5000"}
            exp_annotations: {summary: "node2:5000 is declared failed."}
      - {eval_time: 1m, alertname: GossipUnlistedNodesFailed}
      - {eval_time: 3m, alertname: GossipNodeFailed}

  - name: three nodes fail, and only one of them has a series
    interval: 1m
    input_series:
      - {series: 'gossip_monitor_node_failed{instance="m", node="node1:5000"}', values: "1"}
      - {series: 'gossip_monitor_nodes{instance="m", verdict="failed"}', values: "3"}
    alert_rule_test:
      - eval_time: 0m
        alertname: GossipUnlistedNodesFailed
        exp_alerts:
          - exp_labels: {severity: critical, instance: m}
            exp_annotations: {summary: "2 nodes beyond the first 1,024 are declared failed."}

  - name: the monitor lacks its quorum in a single sample
    interval: 1m
    input_series:
      - {series: 'gossip_monitor_deaf{instance="m"}', values: 0 1 0x6}
    alert_rule_test:
      - {eval_time: 30s, alertname: GossipMonitorLostQuorum}
      - eval_time: 1m
        alertname: GossipMonitorLostQuorum
        exp_alerts: &lost
          - exp_labels: {severity: critical, instance: m}
            exp_annotations: {summary: "The monitor m has heard fewer than half of the nodes. Check its network."}
      - {eval_time: 5m, alertname: GossipMonitorLostQuorum, exp_alerts: *lost}
      - {eval_time: 7m, alertname: GossipMonitorLostQuorum}
      - {eval_time: 7m, alertname: GossipMonitorMissing}

  - name: the monitor ends after one minute
    interval: 1m
    input_series:
      - {series: 'gossip_monitor_deaf{instance="m"}', values: 0 stale}
    alert_rule_test:
      - {eval_time: 2m, alertname: GossipMonitorMissing}
      - eval_time: 3m
        alertname: GossipMonitorMissing
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "No monitor answers Prometheus, so failed nodes raise no alert."}

  - name: without a monitor, c is cut off after one minute, and a and b declare it failed
    interval: 1m
    input_series:
      - {series: 'gossip_node_members{job="g", instance="a", verdict="alive"}', values: 3 2 2}
      - {series: 'gossip_node_members{job="g", instance="a", verdict="failed"}', values: 0 1 1}
      - {series: 'gossip_node_members{job="g", instance="b", verdict="failed"}', values: 0 1 1}
      - {series: 'gossip_node_cut_off{job="g", instance="a"}', values: 0 0 0}
      - {series: 'gossip_node_cut_off{job="g", instance="c"}', values: 0 1 1}
    alert_rule_test:
      - {eval_time: 30s, alertname: GossipMembersFailed}
      - eval_time: 1m
        alertname: GossipMembersFailed
        exp_alerts:
          - exp_labels: {severity: critical, job: g}
            exp_annotations: {summary: "Members declared failed: 1. The nodes' output names them."}
      - {eval_time: 30s, alertname: GossipNodeCutOff}
      - eval_time: 1m
        alertname: GossipNodeCutOff
        exp_alerts:
          - exp_labels: {severity: warning, job: g, instance: c}
            exp_annotations: {summary: "c has been cut off: it reached too few members, or none could call it."}

  - name: a node under the profile lan is cut off for only a minute, between two evaluations
    interval: 15s
    input_series:
      - {series: 'gossip_node_cut_off{job="g", instance="c"}', values: 0 1 1 1 0x30}
    alert_rule_test:
      - {eval_time: 7m, alertname: GossipNodeCutOff}
      - eval_time: 1m
        alertname: GossipNodeCutOff
        exp_alerts:
          - exp_labels: {severity: warning, job: g, instance: c}
            exp_annotations: {summary: "c has been cut off: it reached too few members, or none could call it."}

  - name: all nodes die after one minute, the monitor restarts and has forgotten them, and one returns after an hour
    interval: 1m
    input_series:
      - {series: 'gossip_monitor_nodes{instance="m", verdict="alive"}', values: 3 0x59 1}
      - {series: 'gossip_monitor_nodes{instance="m", verdict="failed"}', values: 0 3 0x59}
    alert_rule_test:
      - {eval_time: 2m, alertname: GossipNoNodeAlive}
      - eval_time: 3m
        alertname: GossipNoNodeAlive
        exp_alerts: &none
          - exp_labels: {severity: critical, instance: m}
            exp_annotations: {summary: "The monitor m knows no node that is alive."}
      - {eval_time: 60m, alertname: GossipNoNodeAlive, exp_alerts: *none}
      - {eval_time: 61m, alertname: GossipNoNodeAlive}

  - name: without a monitor, a dies after one minute and b after five, and b returns after an hour
    interval: 1m
    input_series:
      - {series: 'gossip_node_cut_off{job="g", instance="a"}', values: 0 stale}
      - {series: 'gossip_node_cut_off{job="g", instance="b"}', values: 0x4 stale _x55 0}
    alert_rule_test:
      - {eval_time: 6m, alertname: GossipNodesMissing}
      - eval_time: 7m
        alertname: GossipNodesMissing
        exp_alerts: &missing
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "No node answers Prometheus. All nodes may be dead."}
      - {eval_time: 60m, alertname: GossipNodesMissing, exp_alerts: *missing}
      - {eval_time: 61m, alertname: GossipNodesMissing}
