package compose

// This file has the reasons why a run cannot start, and the commands that help. TestAdviceWorks in
// harness/e2e/byhand runs these commands.

import (
	"context"
	"fmt"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	engineapi "github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"gossiprpc/harness/internal/support/commandhint"
)

// checkNamesFree returns an error if Compose cannot create a missing container, because another one has its name.
func (p *project) checkNamesFree(all []*container) error {
	for _, c := range all {
		if !slices.Contains(namedServices, c.name) || p.services[c.name] != nil {
			continue
		}
		advice := "remove or rename it"
		if c.project != p.name && slices.Contains(clusterProjects(all), c.project) {
			advice = "to use its project, set COMPOSE_PROJECT_NAME=" + commandhint.Path(c.project)
		}
		return fmt.Errorf("the Compose project %s needs the name %s, but another container has it; %s",
			p.name, c.name, advice)
	}
	return nil
}

// autoCommand matches the commands of the containers in docker-compose.auto.yml, which follow their entry point.
var autoCommand = regexp.MustCompile(`(^| )(monitor|provider|gossipnode)( |$)`)

// checkNotAuto returns an error if the containers are those of docker-compose.auto.yml.
func (p *project) checkNotAuto() error {
	// After a failed docker-compose up, there can be a monitor of each file. A running one decides.
	monitors := running(p.services[monitorService])
	if len(monitors) == 0 {
		monitors = p.services[monitorService]
	}
	if !slices.ContainsFunc(monitors, func(c *container) bool { return autoCommand.MatchString(c.command) }) {
		return nil
	}
	return fmt.Errorf("the harness needs idle containers, but those of docker-compose.auto.yml start their programs "+
		"themselves. These commands replace them, and keep the volume with their results:%s",
		indented(p.compose("-f docker-compose.auto.yml down"), p.up(p.needed)))
}

// checkRunning returns an error unless the containers of the monitor, the provider and the two seeds are running.
func (p *project) checkRunning() error {
	if len(p.services) == 0 {
		return fmt.Errorf("the containers of docker-compose.yml are not running. Start them with:%s",
			indented(p.up(p.needed)))
	}
	for _, service := range namedServices {
		if len(running(p.services[service])) == 0 {
			return fmt.Errorf("the container %s is not running. Start it with:%s", service, p.howToStart(p.needed))
		}
	}
	return nil
}

// fit returns an error if the project has too few containers for so many nodes.
func (p *project) fit(nodes int) error {
	if nodes <= len(p.nodes) {
		return nil
	}
	return fmt.Errorf("the run needs containers for %d nodes, but only %d are running. Start the others with:%s",
		nodes, len(p.nodes), p.howToStart(nodes))
}

// checkImage returns an error if a container has the image of another project.
func (p *project) checkImage() error {
	for _, c := range p.all() {
		if c.foreign {
			return fmt.Errorf("container %s has no program gossipnode, so its image is not this project's. %s", c.name,
				p.howToRecreate())
		}
	}
	return nil
}

// checkIdle returns an error if a program of this project is running in one of the containers.
func (p *project) checkIdle() error {
	var busy []string
	for _, c := range p.all() {
		if c.programs != "" {
			busy = append(busy, c.name+": "+c.programs)
		}
	}
	if busy == nil {
		return nil
	}
	return fmt.Errorf("the harness needs idle containers, and does not end programs that it has not started. "+
		"These are running:%s", indented(busy...))
}

// checkStrangers returns an error if a node is running in another container of the network.
func (p *project) checkStrangers(ctx context.Context, engine *client.Client) error {
	var names []string
	for _, c := range p.strangers {
		found, err := runsNode(ctx, engine, c)
		if err != nil {
			return err
		}
		if found {
			names = append(names, c.name)
		}
	}
	if names == nil {
		return nil
	}
	return fmt.Errorf("a node is running in %s, on the cluster's network, and would join the run. Stop it with:%s",
		strings.Join(names, " and in "), indented("docker stop "+strings.Join(names, " ")))
}

// webService is the web UI of docker-compose.auto.yml. It takes the port of the monitor in docker-compose.yml.
const webService = "flask-app"

// howToStart returns the commands that start the missing containers. They keep the existing ones, which Compose would
// otherwise recreate after a change of the image or of WEB_PORT.
func (p *project) howToStart(nodes int) string {
	var commands []string
	for _, service := range slices.Sorted(maps.Keys(p.services)) {
		for _, c := range inState(engineapi.StatePaused, p.services[service]) {
			commands = append(commands, "docker unpause "+c.name)
		}
	}
	if web := running(p.services[webService]); len(web) > 0 && len(running(p.services[monitorService])) == 0 {
		commands = append(commands, "docker stop "+web[0].name)
	}
	return indented(append(commands, p.up(nodes, "--no-recreate"))...)
}

// howToRecreate says how to give the containers a new image without losing their results.
func (p *project) howToRecreate() string {
	purpose, commands := "To recreate the containers:", []string{}
	for _, file := range p.monitor.results {
		purpose = "To save the results and recreate the containers:"
		commands = append(commands, fmt.Sprintf("docker exec %s cat %s >> saved-%[2]s", p.monitor.name, file))
	}
	// The original's README gives its image the same name, and go tool mage image refuses to replace that image.
	if slices.ContainsFunc(p.all(), func(c *container) bool { return c.foreign && c.tag == "gossip" }) {
		commands = append(commands, "docker tag gossip gossip-original", "docker rmi gossip")
	}
	return purpose + indented(append(commands, "go tool mage image", p.up(p.needed))...)
}

// up returns the command that starts the containers for at least so many nodes. It never scales the project down.
func (p *project) up(nodes int, flags ...string) string {
	scale := fmt.Sprintf("--scale %s=%d", scaledService, max(nodes-2, len(p.services[scaledService])))
	return p.compose("up -d " + strings.Join(append(flags, scale), " "))
}

// compose returns a command of Compose for this project.
func (p *project) compose(arguments string) string {
	command := p.composeProgram()
	if p.name != usualProject {
		command += " -p " + commandhint.Path(p.name)
	}
	return command + " " + arguments
}

// composeProgram returns the Compose that has made the containers, unless only the other one is installed. One version
// recreates the containers of the other, and the monitor's results are then lost.
func (p *project) composeProgram() string {
	const v1, v2 = "docker-compose", "docker compose"
	_, errV1 := exec.LookPath(v1)
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second) // a hint must not hold up its error
	defer cancel()
	errV2 := exec.CommandContext(ctx, "docker", "compose", "version").Run()
	switch {
	case errV1 == nil && errV2 != nil:
		return v1
	case errV1 != nil && errV2 == nil:
		return v2
	case strings.HasPrefix(p.composeVersion(), "1."):
		return v1
	}
	return v2
}

// composeVersion returns the version of Compose that has made the monitor's container, or else another one. Without
// containers it returns "".
func (p *project) composeVersion() string {
	for _, service := range slices.Concat(namedServices, []string{scaledService, webService}) {
		if made := p.services[service]; len(made) > 0 {
			return made[0].composeVersion
		}
	}
	return ""
}

// indented puts each text on a new, indented line.
func indented(lines ...string) string { return "\n  " + strings.Join(lines, "\n  ") }
