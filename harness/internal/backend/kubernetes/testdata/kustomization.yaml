# The cluster of one run. The harness starts the processes itself, in sessions that it holds open.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: gossip-run-test
resources: [base]
replicas:
  - {name: node, count: 20}
patches:
  - target: {kind: Namespace}
    patch: |
      apiVersion: v1
      kind: Namespace
      metadata:
        name: gossip
        labels: {gossiprpc.harness: run}
        annotations: {gossiprpc.harness/renewed: "2026-12-22T03:00:00Z"}
  # Bash keeps the pod alive and reaps its processes. A process that dies stays dead.
  - target: {kind: StatefulSet|Deployment}
    patch: |
      - {op: replace, path: /spec/template/spec/containers/0/image, value: "registry.example/gossip:1"}
      - op: replace
        path: /spec/template/spec/containers/0/command
        value: [bash, -c, trap exit TERM; sleep infinity & wait]
      - {op: remove, path: /spec/template/spec/containers/0/livenessProbe}
      - {op: remove, path: /spec/template/spec/containers/0/readinessProbe}
      - {op: remove, path: /spec/template/spec/containers/0/resources/limits}
  # The run's folder gets the results, so they need no lasting volume.
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: monitor}
      spec:
        volumeClaimTemplates: null
        template:
          spec:
            containers:
              - name: monitor
                resources:
                  requests: {cpu: 600m}
            volumes: [{name: results, emptyDir: {}}]
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: provider}
      spec:
        template:
          spec:
            containers:
              - name: provider
                workingDir: /home/app_user/data
                volumeMounts: [{name: data, mountPath: /home/app_user/data}]
            volumes: [{name: data, emptyDir: {}}]
            # Any machine without the monitor can be lost.
            affinity:
              podAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  - topologyKey: kubernetes.io/hostname
                    labelSelector:
                      matchLabels: {app.kubernetes.io/name: monitor}
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: node}
      spec:
        template:
          spec:
            containers:
              - name: node
                resources:
                  requests: {cpu: 108m, memory: 522Mi}
            affinity:
              nodeAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  nodeSelectorTerms:
                    - matchExpressions:
                        - {key: kubernetes.io/hostname, operator: In, values: ["machine-1", "machine-2"]}
  - target: {kind: StatefulSet, name: node}
    patch: |
      - {op: replace, path: /spec/template/spec/topologySpreadConstraints/0/whenUnsatisfiable, value: DoNotSchedule}
  - target: {kind: NetworkPolicy, name: processes}
    patch: |
      - {op: replace, path: /spec/ingress/0/ports/0, value: {port: 5000, endPort: 5999}}
