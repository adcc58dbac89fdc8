package kubernetes

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/child"
	"gossiprpc/harness/internal/backend/cluster"
)

// Pods is a cluster on Kubernetes.
type Pods struct {
	*cluster.Cluster
	*ground
}

// StartPods starts a cluster with a number of spare pods, in which programs of the caller can play the nodes.
func (b *Backend) StartPods(ctx context.Context, s harness.ClusterSpec, spare int) (Pods, error) {
	g := &ground{
		backend: b, kubectl: b.kubectl(newNamespace()), spec: s, spare: spare, pods: map[string]*pod{},
		stopped: func() bool { return ctx.Err() != nil },
	}
	c, err := cluster.Start(ctx, s, cluster.Options{Backend: b, Ground: g, Follow: b.Follow})
	return Pods{c, g}, err
}

// Close implements [harness.Cluster].
func (p Pods) Close() error {
	if p.stopped() {
		// Mage ends the harness five seconds after a Ctrl-C. This kubectl goes on.
		ctx, cancel := context.WithTimeout(context.Background(), removeLimit)
		defer cancel()
		early := p.kubectl.command(ctx, removal(p.kubectl.namespace, "--wait=false")...)
		if early.Start() == nil {
			defer func() { _ = early.Wait() }() // the ground's own removal reports errors
		}
	}
	return p.Cluster.Close()
}

// HostPort returns the IP address and the port at which the cluster reaches the monitor or the
// provider.
func (p Pods) HostPort(name string) string {
	return net.JoinHostPort(p.pods[name].address, strconv.Itoa(cluster.Role{Name: name}.UsualPort()))
}

// IP returns the address of a pod. The pods are counted from 0.
func (p Pods) IP(i int) string { return p.spares(i).address }

func (p Pods) spares(i int) *pod { return p.pods[fmt.Sprintf("node-%d.node", i)] }

// Architecture returns the processors of the machines, as GOARCH names them.
func (p Pods) Architecture(ctx context.Context) (string, error) {
	return p.kubectl.run(ctx, "get", "node", p.spares(0).machine, "--output", "jsonpath={.status.nodeInfo.architecture}")
}

// Install copies a program into the folder of a pod.
func (p Pods) Install(ctx context.Context, i int, program string) error {
	content, err := os.ReadFile(program)
	if err != nil {
		return err
	}
	return p.spares(i).Write(ctx, filepath.Base(program), content, 0o700)
}

// Run starts a program in the folder of a pod, in which nothing else runs. It ends when its input does.
func (p Pods) Run(ctx context.Context, i int, log *os.File, command ...string) (*child.Process, error) {
	at := p.spares(i)
	cmd := p.kubectl.command(context.WithoutCancel(ctx), append([]string{
		"exec", "--stdin", "--quiet", at.name, "--", "bash", "-c", `cd "$0"; echo $$ >crowd.pid; exec "$@"`, at.Path("."),
	}, command...)...)
	cmd.Stderr = log
	return child.Start(cmd)
}

// Usage returns the processor time that the monitor or the provider has used so far, and its resident
// memory in bytes.
func (p Pods) Usage(ctx context.Context, name string) (cpu time.Duration, memory int64, err error) {
	return p.pods[name].usage(ctx, strconv.Itoa(p.PID(name)))
}

// UsageOf does the same for the program in the i-th pod.
func (p Pods) UsageOf(ctx context.Context, i int) (cpu time.Duration, memory int64, err error) {
	return p.spares(i).usage(ctx, "$(<"+p.spares(i).Path("crowd.pid")+")")
}

// usage asks what a process uses. pid is a bash word.
func (p *pod) usage(ctx context.Context, pid string) (cpu time.Duration, memory int64, err error) {
	text, err := p.Ask(ctx, "read -ra stat </proc/"+pid+"/stat && "+
		"echo $((stat[13] + stat[14])) ${stat[23]} $(getconf CLK_TCK) $(getconf PAGESIZE)")
	if err != nil {
		return 0, 0, err
	}
	var ticks, pages, ticksPerSecond, pageSize int64
	if _, err := fmt.Sscan(string(text), &ticks, &pages, &ticksPerSecond, &pageSize); err != nil {
		return 0, 0, fmt.Errorf("usage in pod %s: %q: %w", p.name, text, err)
	}
	return time.Duration(ticks) * time.Second / time.Duration(ticksPerSecond), pages * pageSize, nil
}
