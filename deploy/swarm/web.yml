# Publishes the web UI on port $WEB_PORT of the machine that runs the monitor. Swarm publishes a port on all addresses of
# a machine, so add key.yml unless you trust its network.
#
#   docker stack deploy -c deploy/swarm/stack.yml -c deploy/swarm/web.yml gossip
version: "3.8"

services:
  monitor-node:
    ports: [{target: 5000, published: "${WEB_PORT:-5000}", mode: host}]
