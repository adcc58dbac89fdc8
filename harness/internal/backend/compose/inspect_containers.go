package compose

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"
	"golang.org/x/sync/errgroup"

	"gossiprpc/harness/internal/backend/dockerio"
	"gossiprpc/harness/internal/backend/live"
)

// user runs the programs, as in BY-HAND. Only root can append to a results.txt that a run by hand has left.
const user = "root"

// atOnce limits the concurrent requests to the engine.
const atOnce = 4

// containerContents is what [survey] has found in a container.
type containerContents struct {
	foreign  bool     // it has no program gossipnode
	home     string   // its working directory
	results  []string // the result files that are not empty
	programs string   // the programs of this project that are running
	config   string   // the text of its config file
}

// survey is a script that prints the fields of [containerContents], each on a line. Its arguments are the config file
// and the result files. It starts no program.
const survey = `
command -v gossipnode || echo
echo "$PWD"
for file in "${@:2}"; do [[ -s $file ]] && printf '%s ' "$file"; done
echo
for process in /proc/[0-9]*; do
	read -r id name state _ <"$process/stat" || continue
	name=${name//[()]}
	[[ $state != Z && $name =~ ^(monitor|provider|gossipnode|gossiprpc)$ ]] && printf '%s (process %s), ' "$name" "$id"
done 2>/dev/null
echo
[[ ! -f $1 ]] || echo "$(<"$1")"`

// examine reads the contents of each container. It returns an error if a container has another project's image, or if
// a program is running in it. Even a node in a container that the run does not use would join the cluster.
func (p *project) examine(ctx context.Context, engine *client.Client) error {
	var asking errgroup.Group
	asking.SetLimit(atOnce)
	for _, c := range p.all() {
		asking.Go(func() error {
			printed, complaints, err := output(ctx, engine, c, survey, append([]string{c.configFile}, resultFiles...)...)
			if err != nil {
				return err
			}
			lines := strings.SplitN(printed, "\n", 5)
			if len(lines) < 5 {
				return fmt.Errorf("container %s cannot run bash: %s", c.name, strings.TrimSpace(printed+complaints))
			}
			c.containerContents = containerContents{
				foreign: lines[0] == "", home: lines[1], results: strings.Fields(lines[2]),
				programs: strings.TrimSuffix(lines[3], ", "), config: lines[4],
			}
			return nil
		})
	}
	if err := asking.Wait(); err != nil {
		return err
	}
	return cmp.Or(p.checkImage(), p.checkIdle(), p.checkStrangers(ctx, engine))
}

// nodeCommand matches the command line of a node of this project or of the original.
var nodeCommand = regexp.MustCompile(`^(\S*/)?(gossipnode|gossiprpc node|python.*\bgossip_server\.py)( |$)`)

// runsNode reports whether a node is running in a container. It starts nothing there, because the container may belong
// to other software.
func runsNode(ctx context.Context, engine *client.Client, c *container) (bool, error) {
	top, err := engine.ContainerTop(ctx, c.id, client.ContainerTopOptions{})
	if cerrdefs.IsNotFound(err) || cerrdefs.IsConflict(err) { // it has just stopped
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("list the processes of container %s, which is in the cluster's network: %w", c.name, err)
	}
	return slices.ContainsFunc(slices.Concat(top.Processes...), nodeCommand.MatchString), nil
}

// output runs a bash script in a container, and returns its standard output and its standard error.
func output(ctx context.Context, engine *client.Client, c *container, script string, args ...string,
) (string, string, error) {
	ctx, cancel := context.WithTimeout(ctx, live.Patience)
	defer cancel()
	_, conn, err := dockerio.Exec(ctx, engine, c.id, user, append([]string{"bash", "-c", script, "bash"}, args...)...)
	if err != nil {
		return "", "", fmt.Errorf("exec in container %s: %w", c.name, err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, conn.Close)()
	var printed, complaints bytes.Buffer
	if _, err := stdcopy.StdCopy(&printed, &complaints, conn.Reader); err != nil {
		return "", "", fmt.Errorf("exec in container %s: %w", c.name, errors.Join(ctx.Err(), err))
	}
	return printed.String(), complaints.String(), nil
}
