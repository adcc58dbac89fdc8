package compose

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	engineapi "github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
)

// The labels that Compose v1 and v2 give their containers.
const (
	projectLabel = "com.docker.compose.project"
	serviceLabel = "com.docker.compose.service"
	numberLabel  = "com.docker.compose.container-number"
	versionLabel = "com.docker.compose.version"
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

// namedServices have one container each, with the name of the service.
var namedServices = []string{monitorService, providerService, "node1", "node2"}

// usualProject is the project's name in the file .env.
const usualProject = "gossiprpc"

// project has the containers of a Compose project.
type project struct {
	name     string
	services map[string][]*container // also the stopped containers
	needed   int                     // the number of nodes in the run

	monitor, provider *container
	nodes             []*container // the running containers for node1, node2 and so on
	// strangers are the other running containers in the monitor's networks.
	strangers []*container
}

// container is a container of the engine.
type container struct {
	id, image string
	tag       string // the image's name, if the image still has it
	name      string // as docker ps shows it; also its host name in the network
	state     engineapi.ContainerState
	command   string
	networks  []string

	project, service string // "" unless docker-compose up has created it
	number           int    // among the containers of its service, from 1
	composeVersion   string // of the Compose that has created it

	configFile        string // with which BY-HAND starts its program, relative to home; "": none
	containerContents        // set by examine
}

func newContainer(listed engineapi.Summary) *container {
	c := &container{id: listed.ID, image: listed.ImageID, tag: listed.Image, state: listed.State, command: listed.Command}
	for _, name := range listed.Names {
		// The engine also lists the names under which other containers have linked this one, such as /other/alias.
		if name = strings.TrimPrefix(name, "/"); !strings.Contains(name, "/") {
			c.name = name
		}
	}
	if listed.NetworkSettings != nil {
		c.networks = slices.Collect(maps.Keys(listed.NetworkSettings.Networks))
	}
	if listed.Labels[oneOffLabel] == "False" {
		c.project, c.service = listed.Labels[projectLabel], listed.Labels[serviceLabel]
		c.composeVersion = listed.Labels[versionLabel]
		c.number, _ = strconv.Atoi(listed.Labels[numberLabel]) // a container without a number gets any free node
	}
	return c
}

// inState returns the containers that have a state.
func inState(state engineapi.ContainerState, all []*container) []*container {
	return slices.DeleteFunc(slices.Clone(all), func(c *container) bool { return c.state != state })
}

func running(all []*container) []*container { return inState(engineapi.StateRunning, all) }

// find returns the project with this name, or with an empty name the one that has a monitor. It returns an error unless
// the project has running containers for so many nodes.
func find(ctx context.Context, engine *client.Client, name string, nodes int) (*project, error) {
	listed, err := engine.ContainerList(ctx, client.ContainerListOptions{All: true})
	if err != nil {
		return nil, fmt.Errorf("list containers: %w", err)
	}
	return choose(listed.Items, name, nodes)
}

// choose is [find] for a list of containers.
func choose(listed []engineapi.Summary, name string, nodes int) (_ *project, err error) {
	var all []*container
	for _, c := range listed {
		all = append(all, newContainer(c))
	}
	p := &project{services: map[string][]*container{}, needed: nodes}
	if p.name, err = projectName(all, name); err != nil {
		return nil, err
	}
	for _, c := range all {
		if c.project == p.name {
			p.services[c.service] = append(p.services[c.service], c)
		}
	}
	if err := cmp.Or(p.checkNamesFree(all), p.checkNotAuto(), p.checkRunning()); err != nil {
		return nil, err
	}
	first := func(service, file string) *container {
		c := running(p.services[service])[0]
		c.configFile = "config_files/" + file
		return c
	}
	p.monitor, p.provider = first(monitorService, "monitor.json"), first(providerService, "provider.json")
	p.nodes = append([]*container{first("node1", "config1.json"), first("node2", "config2.json")},
		arrange(running(p.services[scaledService]))...)
	shared := func(network string) bool { return slices.Contains(p.monitor.networks, network) }
	p.strangers = slices.DeleteFunc(running(all), func(c *container) bool {
		return slices.Contains(p.all(), c) || !slices.ContainsFunc(c.networks, shared)
	})
	return p, p.fit(nodes)
}

// notInLabel matches the characters that Compose v1 drops from a project's name. Compose v2 refuses them.
var notInLabel = regexp.MustCompile(`[^a-z0-9_-]`)

// projectName returns the label of the project that the user has named. Without a name it looks for a project, first
// among the running containers.
func projectName(all []*container, given string) (string, error) {
	if given != "" {
		return cmp.Or(notInLabel.ReplaceAllString(strings.ToLower(given), ""), given), nil
	}
	names := clusterProjects(running(all))
	if len(names) == 0 {
		names = clusterProjects(all)
	}
	switch {
	case len(names) == 1:
		return names[0], nil
	case len(names) == 0 || slices.Contains(names, usualProject):
		return usualProject, nil
	}
	return "", fmt.Errorf("several Compose projects have a %s: %s; set COMPOSE_PROJECT_NAME to one of them",
		monitorService, strings.Join(names, ", "))
}

// clusterProjects returns the projects that have a monitor or a provider. The others belong to other software.
func clusterProjects(all []*container) (names []string) {
	for _, c := range all {
		if c.service == monitorService || c.service == providerService {
			names = append(names, c.project)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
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
