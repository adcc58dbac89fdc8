# What a script's run changes in the stack, so that only the script starts processes. Swarm replaces an ended task at
# once, but the new task waits for the harness before it runs its command.
version: "3.8"

x-held: &held
  entrypoint: [sh, -c, 'mkfifo /dev/shm/start 2>/dev/null; cat /dev/shm/start && exec "$$@"', held]
  deploy:
    restart_policy: {delay: 100ms}

services:
  provider-node: *held
  node: *held
