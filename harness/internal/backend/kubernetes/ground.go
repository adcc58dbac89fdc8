package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/live"
)

// FirstPort is the port of the first node in a pod. The others have the next ones.
const FirstPort = 5000

const (
	atOnce      = 8               // kubectl commands that start at the same time
	removeLimit = 3 * time.Minute // for removing a namespace
)

// ground seats the processes in the pods of a namespace of its own.
type ground struct {
	backend *Backend
	kubectl kubectl
	spec    harness.ClusterSpec
	spare   int         // pods without nodes: see [Backend.StartPods]
	stopped func() bool // reports whether the run was interrupted

	lease *namespaceLease // nil until the namespace exists
	pods  map[string]*pod // by their names in the cluster, such as node-3.node
}

// Seat implements [cluster.Ground].
func (g *ground) Seat(ctx context.Context, roles ...cluster.Role) (seats []cluster.Seat, err error) {
	if g.lease == nil {
		if err := g.deploy(ctx); err != nil {
			return nil, err
		}
	}
	for _, r := range roles {
		host, port := g.address(r)
		if p := g.pods[host]; p == nil || p.Lost() != nil {
			delete(g.pods, host)
			if err := g.connect(ctx); err != nil {
				return nil, err
			}
		}
		p := g.pods[host]
		if p == nil {
			return nil, fmt.Errorf("there is no pod for %s", r.Name)
		}
		if r.Kind == cluster.Member {
			host = p.address
		}
		seat := cluster.Seat{
			Place: p.Shell, Host: host, Port: port, Near: "127.0.0.1", Machine: p.machine,
			Command: slices.Concat([]string{"env"}, g.backend.Environment, []string{r.Program()}),
			Flags:   append([]string{"--advertise", host}, g.backend.Flags...),
		}
		if r.Node == 0 { // the nodes of a pod would need different ports
			seat.Metrics = ":9100"
		}
		seats = append(seats, seat)
	}
	return seats, nil
}

// address returns the pod and the port of a process. Nodes that are added later share the pods of the
// others, because a new pod would take seconds to start.
func (g *ground) address(r cluster.Role) (host string, port int) {
	if r.Node == 0 {
		return r.Name, r.UsualPort()
	}
	i, perPod := r.Node-1, g.backend.perPod(g.spec.Nodes)
	number, port := i/perPod, i%perPod
	if later := i - g.spec.Nodes; later >= 0 {
		number, port = later%g.podsOfNodes(), perPod+later/g.podsOfNodes()
	}
	return fmt.Sprintf("node-%d.node", number), FirstPort + port
}

// deploy creates the namespace with all its pods.
func (g *ground) deploy(ctx context.Context) error {
	machines, err := g.choose(ctx)
	if err != nil {
		return err
	}
	folder := filepath.Join(g.spec.Dir, "kubernetes")
	o := overlay{
		Namespace: g.kubectl.namespace, Image: g.backend.image(), Pods: g.podsOfNodes(),
		PerPod: g.backend.perPod(g.spec.Nodes), Machines: machines, Renewed: time.Now().Format(time.RFC3339),
	}
	if err := o.write(folder); err != nil {
		return err
	}
	// Do not cancel this with ctx: some resources might be created after the removal.
	apply, cancel := context.WithTimeout(context.WithoutCancel(ctx), live.Patience)
	defer cancel()
	if _, err := g.kubectl.run(apply, "apply", "--kustomize", folder); err != nil {
		return err
	}
	g.lease, err = takeLease(ctx, g.kubectl)
	return err
}

// podsOfNodes returns the number of pods that the nodes need.
func (g *ground) podsOfNodes() int {
	perPod := g.backend.perPod(g.spec.Nodes)
	return g.spare + (g.spec.Nodes+perPod-1)/perPod
}

// Close implements [cluster.Ground]. It removes the namespace.
func (g *ground) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), removeLimit+expiry)
	defer cancel()
	errLost := g.forgetLost(ctx)
	var closing sync.WaitGroup
	for _, p := range g.pods {
		closing.Go(p.Close)
	}
	closing.Wait()
	_, errRemove := g.kubectl.run(ctx, removal(g.kubectl.namespace)...)
	switch {
	case g.lease == nil:
	case g.stopped():
		g.lease.halt() // nobody waits a minute after a Ctrl-C: the next run removes what a crashed one has left
	default:
		if err := g.lease.end(ctx); err != nil { // not the fault of this run
			slog.Warn("what a crashed run has left was not removed", "err", err)
		}
	}
	return errors.Join(errLost, errRemove)
}

// forgetLost removes the pods of lost machines. Otherwise Kubernetes would wait until these machines say
// that the pods have ended.
func (g *ground) forgetLost(ctx context.Context) error {
	var lost []string
	for _, p := range g.pods {
		if p.Lost() != nil {
			lost = append(lost, p.name)
		}
	}
	if len(lost) == 0 {
		return nil
	}
	// Kubernetes replaces a removed pod, unless the namespace is ending.
	if _, err := g.kubectl.run(ctx, removal(g.kubectl.namespace, "--wait=false")...); err != nil {
		return err
	}
	_, err := g.kubectl.run(ctx, append([]string{
		"delete", "pods", "--force", "--grace-period=0", "--ignore-not-found",
	}, lost...)...)
	return err
}

// ErrMachines is wrapped by the error for a script that wants more machines than there are.
var ErrMachines = errors.New("too few machines")

// choose returns the machines for the nodes if the script says how many it wants.
func (g *ground) choose(ctx context.Context) ([]string, error) {
	wanted := g.spec.Machines
	if wanted == 0 {
		return nil, nil
	}
	if n := g.podsOfNodes(); n < wanted {
		return nil, fmt.Errorf("%w: the script wants %d, and PER_POD=%d puts %d nodes in %d pods", ErrMachines, wanted,
			g.backend.perPod(g.spec.Nodes), g.spec.Nodes, n)
	}
	usable, err := g.kubectl.machines(ctx)
	if err != nil {
		return nil, err
	}
	if len(usable) < wanted {
		return nil, fmt.Errorf("%w: the script wants %d, and pods can run on %d (%s)", ErrMachines, wanted, len(usable),
			strings.Join(usable, " "))
	}
	return usable[:wanted], nil
}

// machines lists the machines that take pods.
func (k kubectl) machines(ctx context.Context) ([]string, error) {
	type machine struct {
		Metadata struct{ Labels map[string]string }
		Spec     struct {
			Unschedulable bool
			Taints        []struct{ Effect string }
		}
	}
	all, err := list[machine](ctx, k, "nodes")
	var names []string
	for _, item := range all {
		closed := slices.ContainsFunc(item.Spec.Taints, func(t struct{ Effect string }) bool {
			return strings.HasPrefix(t.Effect, "No") // NoSchedule or NoExecute
		})
		if !closed && !item.Spec.Unschedulable {
			names = append(names, item.Metadata.Labels["kubernetes.io/hostname"])
		}
	}
	return names, err
}
