//go:build !windows

package byhand

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/admission"
	"gossiprpc/internal/testfile"
)

const (
	// lifeNodes is the number of nodes in a deployment.
	lifeNodes = 4
	// stepLimit is how long a deployment may take for one step, such as a rollout.
	stepLimit = 5 * time.Minute
)

// deployment has an operator's commands for one kind of shipped files. They are shell scripts that run in the clone.
// $KEY is the path of a key file.
type deployment struct {
	env []string
	// start starts lifeNodes nodes, and stop ends all processes. remove deletes what is left, also after a failure.
	start, stop, remove string
	// crash ends the node with the address victim, and revive starts it again.
	crash, revive, victim string
	// addKey and restart replace all nodes. restart returns when it has done so.
	addKey, restart string
	// monitor and nodes print the names of running containers. exec runs the command that follows it in container %s.
	monitor, nodes, exec string
	// logs prints what helps to understand a failure.
	logs string
	// meddle is an optional step after the start.
	meddle func()
}

// operator runs the commands of a deployment.
type operator struct {
	*testing.T
	deployment
}

// operate goes through an operator's life with a deployment.
func operate(t *testing.T, d deployment) {
	t.Helper()
	key := filepath.Join(t.TempDir(), "cluster.key")
	testfile.Write(t, key, admission.NewKey())
	d.env = append(d.env, "KEY="+key)
	o := operator{t, d}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(o.output(d.logs))
		}
		o.do(d.remove)
	})
	o.do(d.start)
	o.awaitHealth("gossip_locked 0")
	if d.meddle != nil {
		d.meddle()
	}
	o.seeCrash()
	o.do(d.revive)
	o.awaitHealth("gossip_locked 0")
	o.do(d.addKey)
	o.awaitHealth("gossip_locked 1")
	o.do(d.restart)
	o.awaitHealth("gossip_locked 1")
	o.seeCrash()
	o.do(d.stop)
}

// output runs a script, and returns what it prints. It works after the end of the test too.
func (o operator) output(script string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), stepLimit)
	defer cancel()
	return tools.OutputIn(ctx, "../../..", o.env, "sh", "-ec", script)
}

func (o operator) do(script string) {
	o.Helper()
	o.Log(time.Now().Format(time.TimeOnly), script)
	if said, err := o.output(script); err != nil {
		o.Fatalf("%v\n%s", err, said)
	}
}

// awaitHealth waits until all nodes know each other, the monitor knows them all, and each has a line in its metrics.
func (o operator) awaitHealth(line string) {
	o.Helper()
	o.awaitMetrics(o.nodes, lifeNodes, line, fmt.Sprint("gossip_node_known_nodes ", lifeNodes-1))
	o.awaitMetrics(o.monitor, 1, line, fmt.Sprint(`gossip_monitor_nodes{verdict="alive"} `, lifeNodes))
}

// seeCrash ends a node, and waits until the monitor declares that node alone failed.
func (o operator) seeCrash() {
	o.Helper()
	o.do(o.crash)
	o.awaitMetrics(o.monitor, 1, fmt.Sprintf("gossip_monitor_node_failed{node=%q} 1", o.victim),
		`gossip_monitor_nodes{verdict="failed"} 1`, "gossip_monitor_false_failures_total 0")
}

// awaitMetrics waits until a script lists a number of containers, and the metrics of each have all lines.
func (o operator) awaitMetrics(list string, containers int, lines ...string) {
	o.Helper()
	const scrape = `timeout 5 bash -c 'exec 3<>/dev/tcp/127.0.0.1/9100; printf "GET /metrics HTTP/1.0\r\n\r\n" >&3; cat <&3'`
	var last string
	err := live.PollFor(o.Context(), fmt.Sprint("the metrics ", lines), stepLimit, 2*time.Second, func() (bool, error) {
		listed, err := o.output(list)
		names := strings.Fields(listed)
		last = fmt.Sprintf("the containers are %v, want %d", names, containers)
		return len(names) == containers && !slices.ContainsFunc(names, func(name string) bool {
			page, err := o.output(fmt.Sprintf(o.exec, name) + " " + scrape) // it fails while a container is replaced
			lacking := slices.DeleteFunc(slices.Clone(lines), func(l string) bool { return strings.Contains(page, "\n"+l+"\n") })
			last = fmt.Sprintf("%s lacks %q, error: %v", name, lacking, err)
			return len(lacking) > 0
		}), err
	})
	if err != nil {
		o.Fatalf("%v: %s", err, last)
	}
}
