# What a script's run changes in the stack: the tasks only wait, and the harness starts the processes in them.
version: "3.8"

x-held: &held
  entrypoint: [sh, -c, exec sleep infinity] # sh ignores the service's command
  volumes: [{type: tmpfs, target: /tmp}] # for logs and flight records
  deploy:
    restart_policy: {delay: 100ms}

services:
  monitor-node: *held
  provider-node: *held
  node: *held
