# Alert rules for Prometheus. Name this file in rule_files, and delete the group that your cluster does not need.
groups:
  - name: gossiprpc-with-monitor
    rules:
      # A verdict has already waited for the other nodes to agree, so the alert does not wait again.
      - alert: GossipNodeFailed
        expr: gossip_monitor_node_failed == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} is declared failed."

      # Only the first 1,024 nodes have series of their own.
      - alert: GossipUnlistedNodesFailed
        expr: >-
          sum without (verdict) (gossip_monitor_nodes{verdict="failed"})
          - sum without (node) (gossip_monitor_node_failed) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes beyond the first 1,024 are declared failed."

      # The metric can return to 0 after half a minute, when the monitor declares the silent nodes failed. So the alert
      # fires at the first sample, and lasts five minutes.
      - alert: GossipMonitorLostQuorum
        expr: max_over_time(gossip_monitor_deaf[5m]) == 1
        labels: {severity: critical}
        annotations:
          summary: "The monitor {{ $labels.instance }} has heard fewer than half of the nodes. Check its network."

      # A monitor forgets failed nodes after a day, or when it restarts. GossipNodeFailed then ends.
      - alert: GossipNoNodeAlive
        expr: sum without (verdict) (gossip_monitor_nodes{verdict="alive"}) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The monitor {{ $labels.instance }} knows no node that is alive."

      - alert: GossipMonitorMissing
        expr: absent(gossip_monitor_deaf)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No monitor answers Prometheus, so failed nodes raise no alert."

  - name: gossiprpc-without-monitor
    rules:
      - alert: GossipMembersFailed
        expr: max by (job) (gossip_node_members{verdict="failed"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "Members declared failed: {{ $value }}. The nodes' output names them."

      # Without --quorum a node is cut off for only 30 times --fail, which is a minute under the profile lan. So the
      # alert fires at the first sample, and lasts five minutes.
      - alert: GossipNodeCutOff
        expr: max_over_time(gossip_node_cut_off[5m]) == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been cut off: it reached too few members, or none could call it."

      # If Prometheus watches several clusters, copy this rule for each, and add its job label to the metric.
      - alert: GossipNodesMissing
        expr: absent(gossip_node_cut_off)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No node answers Prometheus. All nodes may be dead."
