# Locks the stack with the key in the file $KEY, which becomes a secret:
#
#   KEY=$PWD/cluster.key docker stack deploy -c deploy/swarm/stack.yml -c deploy/swarm/key.yml gossip
version: "3.8"

x-locked: &locked
  environment: {GOSSIP_KEY_FILE: /run/secrets/key}
  secrets: [{source: key, uid: "1000", gid: "1000", mode: 0400}]

services:
  monitor-node: *locked
  provider-node: *locked
  node: *locked

secrets:
  key:
    file: ${KEY:?want the absolute path of a file with the output of gossiprpc key}
