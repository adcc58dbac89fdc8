# The other nodes know pod node-3 as node-3.node. This service resolves that name.
apiVersion: v1
kind: Service
metadata:
  name: node
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes look for each other before they are ready
  selector: {app.kubernetes.io/name: node}
  ports:
    - {name: gossip, port: 5000}
    - {name: metrics, port: 9100}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: node
spec:
  serviceName: node
  podManagementPolicy: Parallel
  replicas: 8
  selector:
    matchLabels: {app.kubernetes.io/name: node}
  template:
    metadata:
      labels: {app.kubernetes.io/name: node}
    spec:
      terminationGracePeriodSeconds: 10 # a node needs up to 7 s to stop
      shareProcessNamespace: true # the pod's init process collects the ended background jobs of --on-verdict
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: node}
      automountServiceAccountToken: false
      enableServiceLinks: false # otherwise a service called gossip sets GOSSIP_PORT
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: node
          image: gossip
          imagePullPolicy: IfNotPresent # the default for latest, Always, fails for images that were loaded by hand
          command: [gossipnode]
          workingDir: /home/app_user/data
          envFrom:
            - configMapRef: {name: settings}
            - configMapRef: {name: protocol} # restarts the nodes when the protocol changes
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: GOSSIP_ADVERTISE, value: $(POD_NAME).node}
            - {name: GOSSIP_MONITOR, value: "monitor:8000"}
            - {name: GOSSIP_SEED_HOST, value: node-0.node} # node-0 itself joins by another node that the provider names
            - {name: GOMEMLIMIT, value: 200MiB}
          ports:
            - {name: gossip, containerPort: 5000}
            - {name: metrics, containerPort: 9100}
          volumeMounts:
            - {name: data, mountPath: /home/app_user/data}
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 6
            failureThreshold: 6
          # A rollout stops at the first node that cannot join.
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 6
      volumes:
        - name: data
          emptyDir: {}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: node
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: node}
