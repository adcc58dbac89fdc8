// Package kubernetes runs clusters on Kubernetes, from the manifests in deploy/kubernetes. It uses
// the kubectl command, and so the user's own access to the cluster.
//
// [Backend.Start] takes a harness.ClusterSpec and returns a harness.Cluster. Each cluster has a
// namespace of its own, with the label [Label]. A pod itself runs only bash. The harness holds a
// session open to each pod, in which it starts and kills the processes. So a killed node stays dead
// until a script restarts it. The session also takes part in the end of the harness: the processes
// end with it.
//
// A harness that was killed leaves its namespace behind. The next run removes it: see lease.go.
package kubernetes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness"
)

// Label is the label of the namespaces that a backend creates. It never touches any others.
const Label = "gossiprpc.harness"

// Reasons why a cluster cannot be started. The returned errors wrap one of these.
var (
	ErrNoKubectl = errors.New("the command kubectl is not installed")
	ErrNoCluster = errors.New("no Kubernetes cluster answers")
	ErrNoRights  = errors.New("missing rights on the Kubernetes cluster")
	ErrNoImage   = errors.New("no such image on the machines")
	ErrTooLarge  = errors.New("not all pods fit on the machines")
)

// Backend starts clusters on Kubernetes. The zero value is ready to use, and the comments on the
// fields name the defaults. Backend is safe for concurrent use.
type Backend struct {
	Image   string // image with the three commands; default: "gossip"
	Context string // context of kubectl; default: the current one
	PerPod  int    // nodes in one pod; default: 1, or more if there are more than 32 nodes
	Follow  bool   // copy flight records while they grow, for a live page

	// Flags are additional flags for all processes, and Environment has additional variables
	// ("NAME=value").
	Flags, Environment []string
}

// Name returns "kubernetes".
func (b *Backend) Name() string { return "kubernetes" }

// Cannot implements [harness.Limited].
func (b *Backend) Cannot() []string { return []string{"partition", "cut", "loss"} }

// Start implements [harness.Backend].
func (b *Backend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	c, err := b.StartPods(ctx, s, 0)
	if err != nil {
		return nil, err
	}
	return c, nil
}

func (b *Backend) image() string { return cmp.Or(b.Image, "gossip") }

// mostPods is the number of pods up to which each node has its own by default. For each pod, the
// harness runs a kubectl, which takes about 50 MB.
const mostPods = 32

// perPod returns how many nodes share a pod.
func (b *Backend) perPod(nodes int) int {
	if b.PerPod > 0 {
		return b.PerPod
	}
	return max(1, (nodes+mostPods-1)/mostPods)
}

// answerLimit is how long the Kubernetes cluster may take to answer.
const answerLimit = 10 * time.Second

// Available returns nil if clusters can be started. Otherwise the error wraps [ErrNoKubectl],
// [ErrNoCluster] or [ErrNoRights].
func (b *Backend) Available(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	asked, ctx := errgroup.WithContext(ctx)
	for _, what := range []string{"namespaces", "pods/exec"} {
		asked.Go(func() error { return b.may(ctx, "create", what) })
	}
	return asked.Wait()
}

// may returns nil if the user has a right in all namespaces.
func (b *Backend) may(ctx context.Context, verb, what string) error {
	began := time.Now()
	resource, part, _ := strings.Cut(what, "/") // kubectl would take pods/exec for the pod named exec
	printed, err := b.kubectl("").run(ctx, "auth", "can-i", verb, resource, "--subresource="+part, "--all-namespaces")
	switch {
	case err == nil:
		return nil
	case errors.Is(err, exec.ErrNotFound):
		return fmt.Errorf("%w: see https://kubernetes.io/docs/tasks/tools", ErrNoKubectl)
	case strings.HasPrefix(printed, "no"):
		return fmt.Errorf("%w: may not %s %s; CONTEXT names another context of kubectl", ErrNoRights, verb, what)
	case ctx.Err() != nil:
		err = fmt.Errorf("no answer within %v", time.Since(began).Round(time.Second))
	}
	return fmt.Errorf("%w: %w; CONTEXT names another context of kubectl", ErrNoCluster, err)
}
