apiVersion: v1
kind: Service
metadata:
  name: provider
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: provider}
  ports:
    - {name: rpc, port: 9000}
    - {name: metrics, port: 9100}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: provider
spec:
  replicas: 1
  strategy: {type: Recreate} # two providers would each know only half of the members
  selector:
    matchLabels: {app.kubernetes.io/name: provider}
  template:
    metadata:
      labels: {app.kubernetes.io/name: provider}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # otherwise a service called gossip sets GOSSIP_PORT
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: provider
          image: gossip
          imagePullPolicy: IfNotPresent # the default for latest, Always, fails for images that were loaded by hand
          command: [provider]
          envFrom:
            - configMapRef: {name: settings} # such as GOSSIP_CLUSTER, which all programs must share
            - configMapRef: {name: protocol}
          env:
            - {name: GOSSIP_ADVERTISE, value: provider}
            - {name: GOMEMLIMIT, value: 200MiB}
          ports:
            - {name: rpc, containerPort: 9000}
            - {name: metrics, containerPort: 9100}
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
          readinessProbe:
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 6
