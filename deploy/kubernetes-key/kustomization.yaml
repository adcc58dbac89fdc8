# The cluster of deploy/kubernetes, with its key in the Secret "key". The pods wait until it exists:
#
#   kubectl apply -k deploy/kubernetes-key
#   kubectl -n gossip create secret generic key --from-file=key=cluster.key
#
# The key is a file and not a variable, so the processes take a changed Secret without a restart.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../kubernetes]
patches:
  - target: {kind: Deployment, name: provider}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/volumeMounts, value: []}
  - target: {kind: StatefulSet|Deployment, name: monitor|provider}
    patch: |
      - {op: add, path: /spec/template/spec/volumes, value: []}
  - target: {kind: StatefulSet|Deployment}
    patch: |
      - op: add
        path: /spec/template/spec/volumes/-
        value: {name: key, secret: {secretName: key, defaultMode: 288}} # 0440
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: {name: key, mountPath: /etc/gossip, readOnly: true}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: GOSSIP_KEY_FILE, value: /etc/gossip/key}
