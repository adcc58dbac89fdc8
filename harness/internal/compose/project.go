package compose

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	engineapi "github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"gossiprpc/harness"
	"gossiprpc/harness/backend/cluster"
)

// The labels that Compose v1 and v2 give their containers.
const (
	projectLabel = "com.docker.compose.project"
	serviceLabel = "com.docker.compose.service"
	numberLabel  = "com.docker.compose.container-number"
	// oneOffLabel is "False" for the containers of docker-compose up. Compose v2 puts the project and the service on
	// the images that it builds, so any container of such an image inherits those two labels, but not this one.
	oneOffLabel = "com.docker.compose.oneoff"
)

// The services of docker-compose.yml, besides node1 and node2.
const (
	monitorService  = "monitor-node"
	providerService = "provider-node"
	scaledService   = "node"
)

// usualProject is the project's name in the file .env.
const usualProject = "gossiprpc"

// project has the running containers of a Compose project.
type project struct {
	name              string
	monitor, provider *container
	nodes             []*container // for node1, node2 and so on
}

// container is a running container of a project.
type container struct {
	id, image string
	name      string // as docker ps shows it; also its host name in the network
	number    int    // among the containers of its service, from 1

	configFile string // with which BY-HAND starts its program, relative to home; "": none
	home       string // its working directory; set by examine
	config     string // the text of configFile; set by examine
}

// find returns the project with this name, or with an empty name the one that has a monitor. It returns an error unless
// the project has containers for so many nodes.
func find(ctx context.Context, engine *client.Client, name string, nodes int) (*project, error) {
	running, err := engine.ContainerList(ctx, client.ContainerListOptions{
		Filters: client.Filters{}.Add("label", oneOffLabel+"=False").Add("status", "running"),
	})
	if err != nil {
		return nil, fmt.Errorf("list containers: %w", err)
	}
	return choose(running.Items, name, nodes)
}

// choose is [find] for a list of containers.
func choose(running []engineapi.Summary, name string, nodes int) (*project, error) {
	projects := byProject(running)
	names := slices.Sorted(maps.Keys(projects))
	switch {
	case name != "":
	case len(names) == 1:
		name = names[0]
	case len(names) == 0 || projects[usualProject] != nil:
		name = usualProject
	default:
		return nil, fmt.Errorf("several Compose projects have a %s: %s; set COMPOSE_PROJECT_NAME to one of them",
			monitorService, strings.Join(names, ", "))
	}
	p, services := &project{name: name}, projects[name]
	if services == nil {
		return nil, fmt.Errorf("the containers of docker-compose.yml are not running. Start them with:\n  %s", p.up(nodes))
	}
	for _, service := range []string{monitorService, providerService, "node1", "node2"} {
		if len(services[service]) == 0 {
			return nil, fmt.Errorf("the container %s is not running. Start it with:\n  %s", service,
				p.up(max(nodes, 2+len(services[scaledService]))))
		}
	}
	first := func(service, file string) *container {
		services[service][0].configFile = "config_files/" + file
		return services[service][0]
	}
	p.monitor, p.provider = first(monitorService, "monitor.json"), first(providerService, "provider.json")
	p.nodes = append([]*container{first("node1", "config1.json"), first("node2", "config2.json")},
		arrange(services[scaledService])...)
	return p, p.fit(nodes)
}

// byProject returns the containers by project and service. It leaves out projects that have no service for the
// monitor or the provider, because they belong to other software.
func byProject(running []engineapi.Summary) map[string]map[string][]*container {
	projects := map[string]map[string][]*container{}
	for _, c := range running {
		of, service := c.Labels[projectLabel], c.Labels[serviceLabel]
		if projects[of] == nil {
			projects[of] = map[string][]*container{}
		}
		number, _ := strconv.Atoi(c.Labels[numberLabel]) // a container without a number gets any free node
		// The engine also lists the names under which other containers have linked this one, such as /other/alias.
		name := slices.MinFunc(c.Names, func(a, b string) int { return strings.Count(a, "/") - strings.Count(b, "/") })
		projects[of][service] = append(projects[of][service],
			&container{id: c.ID, image: c.ImageID, name: strings.TrimPrefix(name, "/"), number: number})
	}
	maps.DeleteFunc(projects, func(_ string, services map[string][]*container) bool {
		return services[monitorService] == nil && services[providerService] == nil
	})
	return projects
}

// arrange returns the containers of the scaled service in the order of their nodes, from node3 on. A container gets the
// node with its own number, as in the original's README. The other containers fill the places that are left.
func arrange(scaled []*container) []*container {
	slices.SortFunc(scaled, func(a, b *container) int { return cmp.Or(a.number-b.number, cmp.Compare(a.name, b.name)) })
	arranged := make([]*container, len(scaled))
	var rest []*container
	for _, c := range scaled {
		if i := c.number - 3; i >= 0 && i < len(arranged) && arranged[i] == nil {
			arranged[i] = c
		} else {
			rest = append(rest, c)
		}
	}
	for i := range arranged {
		if arranged[i] == nil {
			arranged[i], rest = rest[0], rest[1:]
		}
	}
	return arranged
}

// fit returns an error if the project has too few containers for so many nodes.
func (p *project) fit(nodes int) error {
	if nodes <= len(p.nodes) {
		return nil
	}
	return fmt.Errorf("the run needs containers for %d nodes, but only %d are running. Start the others with:\n  %s",
		nodes, len(p.nodes), p.up(nodes))
}

// up returns the command that starts the containers for so many nodes.
func (p *project) up(nodes int) string {
	command := "docker-compose"
	if _, err := exec.LookPath(command); err != nil {
		command = "docker compose"
	}
	if p.name != usualProject {
		command += " -p " + p.name
	}
	return fmt.Sprintf("%s up -d --scale %s=%d", command, scaledService, max(0, nodes-2))
}

// all returns the containers of the monitor, the provider and all nodes.
func (p *project) all() []*container { return append([]*container{p.monitor, p.provider}, p.nodes...) }

// containerOf returns the container in which a process runs.
func (p *project) containerOf(r cluster.Role) (*container, error) {
	switch r.Name {
	case harness.Monitor:
		return p.monitor, nil
	case harness.Provider:
		return p.provider, nil
	}
	if err := p.fit(r.Node); err != nil {
		return nil, err
	}
	return p.nodes[r.Node-1], nil
}

// describe says in which containers the processes of a cluster with so many nodes run.
func (p *project) describe(nodes int) string {
	var text strings.Builder
	text.WriteString("The programs run by docker exec in these containers of Compose:\n")
	row := func(processes, containers string) { fmt.Fprintf(&text, "  %-18s %s\n", processes, containers) }
	row("monitor, provider", p.monitor.name+", "+p.provider.name)
	row("node1, node2", p.nodes[0].name+", "+p.nodes[1].name)
	used := p.nodes[:min(nodes, len(p.nodes))]
	for from := 2; from < len(used); {
		to := from
		for to+1 < len(used) && used[to+1].number == used[to].number+1 {
			to++
		}
		if to == from {
			row(fmt.Sprint("node", from+1), used[from].name)
		} else {
			row(fmt.Sprintf("node%d to node%d", from+1, to+1), used[from].name+" to "+used[to].name)
		}
		from = to + 1
	}
	return text.String()
}
