# Takes the monitor and the provider out of the stack. The nodes decide by themselves who has failed:
#
#   AGREE=true docker stack deploy -c deploy/swarm/stack.yml -c deploy/swarm/alone.yml gossip
version: "3.8"

services:
  monitor-node: {deploy: {replicas: 0}}
  provider-node: {deploy: {replicas: 0}}
  node:
    command: gossipnode --protocol ${PROTOCOL:-random} --seeds node1:5000,node2:5000,node3:5000 --monitor=
