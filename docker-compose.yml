# The containers of the original's README. Each runs a shell and waits for a user to exec into
# it and start its process (docs/BY-HAND.md).
#
#   docker compose up -d --scale node=8        (Compose v1: docker-compose)
#
# For a cluster that starts by itself see docker-compose.auto.yml.
x-gossip: &gossip
  image: gossip
  init: true # collects the ended background jobs of --on-verdict
  command: bash
  stdin_open: true
  tty: true
  # An interactive shell ignores SIGTERM, and docker would wait 10 s for it.
  stop_signal: SIGHUP
  networks: [gossip-network]

services:
  monitor-node:
    <<: *gossip
    container_name: monitor-node
    # Only the first service builds the image: builds of one tag collide if they run at once.
    build:
      context: .
      # Taken from the environment if they are set there. `go tool mage image` builds the same
      # image without them.
      args: [BUILD_BASE, RUN_BASE, GOPROXY]
    # For `monitor --web :5000`. On macOS, AirPlay has port 5000: set WEB_PORT.
    # WEB_BIND=0.0.0.0 shows the web UI to other machines.
    ports: ["${WEB_BIND:-127.0.0.1}:${WEB_PORT:-5000}:5000"]
  provider-node:
    <<: *gossip
    container_name: provider-node
  node1:
    <<: *gossip
    container_name: node1
  node2:
    <<: *gossip
    container_name: node2
  node:
    <<: *gossip

networks:
  gossip-network:
    name: gossip-network
