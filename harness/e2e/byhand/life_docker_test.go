//go:build !windows

package byhand

import (
	"bufio"
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/moby/moby/client"

	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/needs"
)

func TestLifeUnderCompose(t *testing.T) {
	needs.Minutes(t)
	needs.Containers(t)
	needsDocker(t)
	auto := composeCommand() + " -f docker-compose.auto.yml "
	up := auto + "up -d --scale node=2"
	const all = "$(docker ps -aqf network=gossip-network)"
	const nodes = "docker ps -f network=gossip-network --format '{{.Names}}' | grep -v -e -node$ -e flask-app"
	operate(t, deployment{
		env:   []string{"WEB_PORT=0", "PROTOCOL=brr", "GOSSIP_KEY="},
		start: up, remove: auto + "down -v",
		// The victim has been killed. All others end by themselves, and without an error.
		stop:  "running=$(docker ps -qf network=gossip-network); " + auto + "stop; ! docker wait $running | grep -vx 0",
		crash: "docker kill node2", revive: "docker start node2", victim: "node2:5000",
		addKey:  "GOSSIP_KEY=$(cat $KEY) " + up,
		restart: "for node in $(" + nodes + "); do docker restart $node; done",
		monitor: "echo monitor-node", nodes: nodes, exec: "docker exec %s",
		logs:   "for container in " + all + "; do docker logs --tail 20 $container 2>&1; done",
		meddle: func() { typeCtrlZ(t, "network", "gossip-network") },
	})
}

func TestLifeUnderSwarm(t *testing.T) {
	needs.Swarm(t)
	needs.Program(t, "docker", "image", "inspect", "gossip")
	const deploy, label = "docker stack deploy -c deploy/swarm/stack.yml ", "com.docker.stack.namespace=gossip-life"
	const all = "$(docker ps -aqf label=" + label + ")"
	const remove = `docker stack rm gossip-life
		while [ "` + all + `$(docker network ls -qf label=` + label + `)" ]; do sleep 1; done`
	operate(t, deployment{
		env:   []string{"NODES=4", "PROTOCOL=brr"},
		start: deploy + "gossip-life", stop: remove, remove: remove + "; docker volume rm -f gossip-life_results",
		crash: "docker kill $(docker ps -qf name=gossip-life_node.2)", victim: "node2:5000",
		revive:  "true", // Swarm does it after a minute
		addKey:  deploy + "-c deploy/swarm/key.yml gossip-life",
		restart: "docker service update --quiet --force gossip-life_node",
		monitor: "docker ps -qf name=gossip-life_monitor-node", nodes: "docker ps -qf name=gossip-life_node",
		exec:   "docker exec %s",
		logs:   "docker stack ps gossip-life; for container in " + all + "; do docker logs --tail 20 $container 2>&1; done",
		meddle: func() { typeCtrlZ(t, "label", label) },
	})
}

// typeCtrlZ attaches to each container that matches a filter and has a terminal, and types Ctrl-Z. No process may
// stop, because there is no shell that could continue it.
func typeCtrlZ(t *testing.T, filter, value string) {
	t.Helper()
	engine, err := docker.Dial(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	defer engine.Close()
	all, err := engine.ContainerList(t.Context(), client.ContainerListOptions{Filters: client.Filters{}.Add(filter, value)})
	if err != nil {
		t.Fatal(err)
	}
	terminals := 0
	for _, c := range all.Items {
		about, err := engine.ContainerInspect(t.Context(), c.ID, client.ContainerInspectOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if !about.Container.Config.Tty {
			continue
		}
		terminals++
		attached, err := engine.ContainerAttach(t.Context(), c.ID, client.ContainerAttachOptions{
			Stream: true, Stdin: true, Stdout: true,
		})
		if err != nil {
			t.Fatal(err)
		}
		errDeadline := attached.Conn.SetDeadline(time.Now().Add(patience))
		_, errType := io.WriteString(attached.Conn, "\x1a")
		errEcho := awaitEcho(attached.Reader) // the terminal has sent the signal by then
		attached.Close()
		states, errTop := tools.Output(t.Context(), "docker", "top", c.ID, "-o", "stat,pid,args")
		if err := errors.Join(errDeadline, errType, errEcho, errTop); err != nil {
			t.Fatalf("Ctrl-Z at %s: %v", c.Names, err)
		}
		if regexp.MustCompile(`(?m)^T`).MatchString(states) {
			t.Errorf("Ctrl-Z has frozen %s:\n%s", c.Names, states)
		}
	}
	if terminals == 0 || t.Failed() {
		t.Fatalf("%d containers have a terminal, want at least the monitor, and none frozen", terminals)
	}
}

// awaitEcho reads a terminal's output up to the echo of Ctrl-Z.
func awaitEcho(r *bufio.Reader) error {
	for {
		if text, err := r.ReadString('Z'); err != nil || strings.HasSuffix(text, "^Z") {
			return err
		}
	}
}
