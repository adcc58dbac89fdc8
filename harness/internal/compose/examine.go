package compose

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"
	"golang.org/x/sync/errgroup"

	"gossiprpc/harness/backend/live"
	"gossiprpc/harness/internal/dockerio"
)

// user runs the programs, as in BY-HAND. Only root can append to a results.txt that a run by hand has left.
const user = "root"

// atOnce limits the concurrent requests to the engine.
const atOnce = 4

// survey is a script that prints four things about a container, each on a line: the path of gossipnode, the working
// directory, the programs of this project that are running, and the config file in $1. It starts no program.
const survey = `
command -v gossipnode || echo
echo "$PWD"
for process in /proc/[0-9]*; do
	read -r id name state _ <"$process/stat" || continue
	name=${name//[()]}
	[[ $state != Z && $name =~ ^(monitor|provider|gossipnode|gossiprpc)$ ]] && printf '%s (process %s), ' "$name" "$id"
done 2>/dev/null
echo
[[ ! -f $1 ]] || echo "$(<"$1")"`

// examine reads the working directory and the config file of each container. It returns an error if a container has
// another project's image, or if a program is running in it. Even a node in a container that the run does not use
// would join the cluster.
func (p *project) examine(ctx context.Context, engine *client.Client) error {
	all := p.all()
	running := make([]string, len(all))
	var asking errgroup.Group
	asking.SetLimit(atOnce)
	for i, c := range all {
		asking.Go(func() error {
			said, err := output(ctx, engine, c, survey, c.configFile)
			if err != nil {
				return err
			}
			lines := strings.SplitN(said, "\n", 4)
			switch {
			case len(lines) < 4:
				return fmt.Errorf("container %s cannot run bash: %s", c.name, strings.TrimSpace(said))
			case lines[0] == "":
				return fmt.Errorf("container %s has no program gossipnode, so its image is not this project's. %s", c.name,
					p.howToRecreate())
			case lines[2] != "":
				running[i] = fmt.Sprintf("\n  %s: %s", c.name, strings.TrimSuffix(lines[2], ", "))
			}
			c.home, c.config = lines[1], lines[3]
			return nil
		})
	}
	if err := asking.Wait(); err != nil {
		return err
	}
	list := strings.Join(running, "")
	if list == "" {
		return nil
	}
	if strings.Contains(list, "(process 1)") {
		list += "\nContainers whose first process is a program come from docker-compose.auto.yml. This replaces them:\n  " +
			p.up(len(p.nodes))
	}
	return fmt.Errorf("the harness needs idle containers, and does not end programs that it has not started. "+
		"These are running:%s", list)
}

// output runs a bash script in a container, and returns what it prints.
func output(ctx context.Context, engine *client.Client, c *container, script string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, live.Patience)
	defer cancel()
	_, conn, err := dockerio.Exec(ctx, engine, c.id, user, append([]string{"bash", "-c", script, "bash"}, args...)...)
	if err != nil {
		return "", fmt.Errorf("exec in container %s: %w", c.name, err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, conn.Close)()
	var said bytes.Buffer
	if _, err := stdcopy.StdCopy(&said, &said, conn.Reader); err != nil {
		return "", fmt.Errorf("exec in container %s: %w", c.name, errors.Join(ctx.Err(), err))
	}
	return said.String(), nil
}
