# Calls between the processes are not authenticated, so only the cluster's own pods may reach
# their ports. The web UI is reached by kubectl port-forward.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: processes
spec:
  podSelector: {}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [node, monitor, provider]}
      ports:
        - {port: 5000}
        - {port: 8000}
        - {port: 9000}
---
# Metrics may be read from namespaces with the label gossip-metrics.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: metrics
spec:
  podSelector: {}
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {gossip-metrics: "yes"}
      ports:
        - {port: 9100}
