# A cluster that starts by itself: monitor, provider, web UI, and connected
# nodes. It uses the names of docker-compose.yml, so only one of the two can be up.
#
#   PROTOCOL=scrr docker compose -f docker-compose.auto.yml up -d --scale node=6
#   docker attach monitor-node     press Enter for the menu; leave it by Ctrl-P Ctrl-Q
#
# To add nodes later, give "up" the flag --no-recreate. It keeps the provider, and so the protocol.
#
# The web UI is on 127.0.0.1:5000. WEB_PORT sets another port, and WEB_BIND=0.0.0.0 shows it to other machines.
#
# If GOSSIP_KEY has the output of gossiprpc key, all calls and the web UI need that key.
#
# Processes may start in any order: each waits for those that it needs. None needs a
# shell, root, a capability, or a place to write but its working directory.
x-gossip: &gossip
  image: gossip
  init: true # collects the ended background jobs of --on-verdict
  entrypoint: [env, --ignore-signal=TSTP] # Ctrl-Z would freeze the process, and there is no shell to continue it
  stdin_open: true
  tty: true
  networks: [gossip-network]
  read_only: true
  working_dir: /home/app_user/data
  tmpfs: ["/home/app_user/data:uid=1000"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 256m
  pids_limit: 256
  environment: &environment
    GOSSIP_METRICS: 127.0.0.1:9100 # /metrics and /healthz, for the container itself
    GOSSIP_KEY: ${GOSSIP_KEY:-}
    GOMEMLIMIT: 200MiB
  healthcheck: &healthcheck
    test: [CMD, gossipnode, health, "127.0.0.1:9100"]
    interval: 10s
    timeout: 5s
    retries: 3

services:
  monitor-node:
    <<: *gossip
    container_name: monitor-node
    # Only the first service builds the image: builds of one tag collide if they run at once.
    build:
      context: .
      args: [BUILD_BASE, RUN_BASE, GOPROXY]
    command: monitor --config ../config_files/monitor.json
    mem_limit: 512m
    environment: {<<: *environment, GOMEMLIMIT: 400MiB}
    # What outlives the container: results.txt and results.jsonl.
    tmpfs: []
    volumes: ["results:/home/app_user/data"]
  provider-node:
    <<: *gossip
    container_name: provider-node
    command: provider --config ../config_files/provider.json --version ${PROTOCOL:-random}
  flask-app:
    <<: *gossip
    container_name: flask-app
    command: monitor dashboard --monitor monitor-node:8000 --listen :5000
    ports: ["${WEB_BIND:-127.0.0.1}:${WEB_PORT:-5000}:5000"]
    environment: {GOSSIP_KEY: "${GOSSIP_KEY:-}", GOMEMLIMIT: 200MiB}
    healthcheck: {disable: true} # it has no --metrics; the page itself says whether it hears the monitor
  node1:
    <<: *gossip
    container_name: node1
    command: gossipnode --config ../config_files/config1.json --connect
  node2:
    <<: *gossip
    container_name: node2
    command: gossipnode --config ../config_files/config2.json --connect
  node:
    <<: *gossip
    command: gossipnode

networks:
  gossip-network:
    name: gossip-network

volumes:
  results:
