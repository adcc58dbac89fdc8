package compose

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	engineapi "github.com/moby/moby/api/types/container"

	"gossiprpc/internal/testfile"
)

// listed returns the containers of a project as the engine lists them. Compose v1 joins names by "_", and v2 by "-".
func listed(project, joint string, scaled ...int) (all []engineapi.Summary) {
	add := func(name, service string, number int) {
		all = append(all, engineapi.Summary{
			Names: []string{"/linker/alias", "/" + name}, State: engineapi.StateRunning, Command: "bash",
			Labels: map[string]string{
				projectLabel: project, serviceLabel: service, numberLabel: fmt.Sprint(number), oneOffLabel: "False",
			},
		})
	}
	for _, number := range scaled {
		add(fmt.Sprint(project, joint, "node", joint, number), "node", number)
	}
	for _, service := range []string{"node2", "node1", providerService, monitorService} {
		add(service, service, 1)
	}
	return all
}

func TestChoose(t *testing.T) {
	usual, lab := listed("gossiprpc", "_", 1, 2, 3, 4, 5, 6), listed("lab", "-", 2, 1)
	stranger := listed("shop", "-", 1, 2)[:4] // it has services named node, node1 and node2 too
	auto, stopped := slices.Clone(lab), slices.Clone(lab)
	for i := range lab {
		auto[i].Command, stopped[i].State = "gossipnode --connect", engineapi.StateExited
	}
	for name, c := range map[string]struct {
		running []engineapi.Summary
		project string
		nodes   int
		want    string
	}{
		"README": {
			usual, "", 8,
			"node3 to node6 gossiprpc_node_3 to gossiprpc_node_6 node7 to node8 gossiprpc_node_1 to gossiprpc_node_2",
		},
		"the original's README": {
			listed("gossiprpc", "_", 8, 7, 6, 5, 4, 3, 2, 1), "", 8,
			"node1, node2 node3 to node8 gossiprpc_node_3 to gossiprpc_node_8",
		},
		"a gap":                 {listed("lab", "-", 3, 9), "", 4, "node3 lab-node-3 node4 lab-node-9"},
		"v2 and another name":   {slices.Concat(lab, stranger), "", 4, "node3 to node4 lab-node-1 to lab-node-2"},
		"the usual name first":  {slices.Concat(lab, usual), "", 3, "node3 gossiprpc_node_3"},
		"a name is given":       {slices.Concat(lab, usual), "lab", 3, "node3 lab-node-1"},
		"two other names":       {slices.Concat(lab, listed("b", "-")), "", 2, "b, lab; set COMPOSE_PROJECT_NAME to one of them"},
		"nothing runs":          {nil, "", 8, "compose up -d --scale node=6"},
		"only a stranger":       {stranger[:2], "", 4, "compose up -d --scale node=2"},
		"the name is not up":    {nil, "lab", 4, "compose -p lab up -d --scale node=2"},
		"another name is up":    {usual, "lab", 4, "set COMPOSE_PROJECT_NAME=gossiprpc"},
		"node2 is taken":        {stranger, "", 4, "remove or rename it"},
		"v1 changes the name":   {lab, "L.a B", 3, "node3 lab-node-1"},
		"auto is up":            {auto, "", 8, "compose -p lab up -d --scale node=6"},
		"all are stopped":       {stopped, "", 2, "compose -p lab up -d --no-recreate --scale node=2"},
		"the running one first": {slices.Concat(stopped, listed("b", "-", 1)), "", 3, "node3 b-node-1"},
		"too few":               {usual, "", 9, "compose up -d --no-recreate --scale node=7"},
		// The command must not remove containers that this run does not need.
		"the monitor is down": {usual[:len(usual)-1], "", 4, "compose up -d --no-recreate --scale node=6"},
	} {
		p, err := choose(c.running, c.project, c.nodes)
		got := fmt.Sprint(err)
		if err == nil {
			got = p.describe(c.nodes)
		}
		if !strings.HasSuffix(strings.Join(strings.Fields(got), " "), c.want) {
			t.Errorf("%s: got\n%s\nwant it to end with %q", name, got, c.want)
		}
	}
}

// The original's README gives its image the name gossip too, and go tool mage image refuses to replace that image.
func TestAdviceKeepsTheOriginalsImageAndResults(t *testing.T) {
	p, err := choose(listed("gossiprpc", "_"), "", 2)
	if err != nil {
		t.Fatal(err)
	}
	p.monitor.tag, p.monitor.containerContents = "gossip", containerContents{foreign: true, results: []string{"results.txt"}}
	want := indented("docker exec monitor-node cat results.txt >> saved-results.txt",
		"docker tag gossip gossip-original", "docker rmi gossip", "go tool mage image")
	if got := fmt.Sprint(p.checkImage()); !strings.Contains(got, want) {
		t.Errorf("got %s\nwant in it:%s", got, want)
	}
}

func TestNodeCommand(t *testing.T) {
	for command, want := range map[string]bool{
		"gossipnode": true, "/usr/local/bin/gossiprpc node --connect": true, "python3 -u ./gossip_server.py": true,
		"gossiprpc scenario single": false, "monitor dashboard": false, "vi gossip_server.py": false, "bash": false,
	} {
		if nodeCommand.MatchString(command) != want {
			t.Errorf("%s: want a match: %v", command, want)
		}
	}
}

// For each set of up to eight numbers, every container gets one node, and its own number if a node has that number.
func TestArrange(t *testing.T) {
	for set := range 1 << 8 {
		var scaled []*container
		for number := 8; number > 0; number-- {
			if set>>(number-1)&1 == 1 {
				scaled = append(scaled, &container{number: number})
			}
		}
		arranged := arrange(slices.Clone(scaled))
		for _, c := range scaled {
			node := slices.Index(arranged, c) + 3
			if node < 3 || c.number >= 3 && c.number <= len(scaled)+2 && node != c.number {
				t.Errorf("set %08b: container %d is node %d", set, c.number, node)
			}
		}
	}
}

// Docker lists a container's entry point and its command as one line.
func TestTheMonitorsCommandTellsTheShippedFilesApart(t *testing.T) {
	setting := regexp.MustCompile(`(?m)^ *(?:entrypoint: \[(.*)\].*|command: (bash|monitor --config.*))$`)
	for file, auto := range map[string]bool{"docker-compose.yml": false, "docker-compose.auto.yml": true} {
		var words []string
		for _, found := range setting.FindAllStringSubmatch(testfile.Text(t, "../../../../"+file), -1) {
			words = append(words, strings.ReplaceAll(found[1], ",", "")+found[2])
		}
		if command := strings.Join(words, " "); command == "" || autoCommand.MatchString(command) != auto {
			t.Errorf("%s: the monitor runs %q, want it taken for a container that starts by itself: %t", file, command, auto)
		}
	}
}
