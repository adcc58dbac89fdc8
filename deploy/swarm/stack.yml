# A cluster on all machines of a Docker Swarm. The nodes are one service. Their names, node1
# to nodeN, come from their slots, so a node that moves to another machine keeps its name.
#
#   docker swarm init                     once, or join one
#   PROTOCOL=brr NODES=32 docker stack deploy -c deploy/swarm/stack.yml gossip
#
# `go tool mage swarm:up 32` does the same and waits until all nodes have heard of each other.
# All engines need the image, so with several machines it must come from a registry (IMAGE).
# web.yml publishes the web UI.
version: "3.8"

x-process: &process
  image: ${IMAGE:-gossip}
  init: true # collects the ended background jobs of --on-verdict
  networks: [gossip]
  read_only: true
  working_dir: /home/app_user/data
  cap_drop: [ALL]
  healthcheck:
    test: ["${HEALTH_CHECK_KIND:-CMD}", gossipnode, health, "127.0.0.1:9100"] # NONE turns it off
    interval: 10s
    timeout: 5s
    retries: 6
    start_period: 30s

x-settings: &settings
  GOSSIP_METRICS: 127.0.0.1:9100 # /metrics and /healthz, for the container itself
  GOSSIP_HEARTBEAT: ${HEARTBEAT:-1s}
  GOSSIP_GOSSIP: ${GOSSIP:-3s}
  GOSSIP_FAIL: ${FAIL:-10s}
  GOSSIP_ALIGN: "${ALIGN:-true}"
  GOSSIP_PROVIDER: provider-node:9000

services:
  monitor-node:
    <<: *process
    entrypoint: [env, --ignore-signal=TSTP] # Ctrl-Z would freeze the monitor, and there is no shell to continue it
    command: monitor --web :5000
    # To reach the menu, use docker attach. Ctrl-P Ctrl-Q leaves it.
    stdin_open: true
    tty: true
    environment:
      <<: *settings
      GOSSIP_ADVERTISE: monitor-node
      GOSSIP_LABEL: ${LABEL:-backend=swarm}
      GOMEMLIMIT: 400MiB
    volumes: ["results:/home/app_user/data"]
    deploy:
      endpoint_mode: dnsrr # the name resolves to the process itself, not to a load balancer
      resources: {limits: {memory: 512M}}
  provider-node:
    <<: *process
    command: provider
    environment:
      GOSSIP_METRICS: 127.0.0.1:9100
      GOSSIP_ADVERTISE: provider-node
      GOSSIP_VERSION: ${PROTOCOL:-random}
      GOMEMLIMIT: 200MiB
    deploy:
      endpoint_mode: dnsrr
      resources: {limits: {memory: 256M}}
  node:
    <<: *process
    hostname: node{{.Task.Slot}}
    command: gossipnode
    # docker stack deploy drops the key tmpfs. A volume of that type belongs to root, and has the mode of the
    # image's folder, so only one at /tmp is writable.
    working_dir: /tmp
    volumes: [{type: tmpfs, target: /tmp}]
    environment:
      <<: *settings
      GOSSIP_ADVERTISE: node{{.Task.Slot}}
      GOSSIP_MONITOR: monitor-node:8000
      GOSSIP_SEED_HOST: node1 # node1 itself joins by another node that the provider names
      GOSSIP_FRESHNESS: ${FRESHNESS:-arrival}
      GOSSIP_DETECTOR: ${DETECTOR:-timeout}
      GOSSIP_PHI_THRESHOLD: ${PHI_THRESHOLD:-}
      GOSSIP_AGREE: ${AGREE:-false}
      GOSSIP_STALL: ${STALL:-0s}
      GOSSIP_OUTAGE: ${OUTAGE:-0s}
      GOSSIP_QUORUM: ${QUORUM:-0}
      GOMEMLIMIT: 200MiB
    deploy:
      replicas: ${NODES:-8}
      endpoint_mode: dnsrr
      resources: {limits: {memory: 256M}}
      restart_policy:
        condition: any
        # Long enough for the monitor to notice the death before the node returns.
        delay: ${RESTART_DELAY:-60s}

networks:
  gossip:
    driver: overlay
    # The nodes use their host names, such as node3, which only resolve on attachable
    # networks.
    attachable: true

volumes:
  results:
