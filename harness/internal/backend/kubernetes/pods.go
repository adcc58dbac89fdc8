package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/place"
)

const (
	// upLimit is how long the pods may take to start. The machines may have to pull the image first.
	upLimit = 5 * time.Minute
	// placeLimit is how long a pod may wait for a place, or fail to start. The pods of a crashed run are
	// removed in this time.
	placeLimit = 2 * expiry
)

// errBroken is wrapped by the error for a pod that cannot start, although it has a machine and an image.
var errBroken = errors.New("a pod is broken")

// podStatus is the part of a pod's description that the harness reads.
type podStatus struct {
	Metadata struct {
		Name   string
		Labels map[string]string
	}
	Spec   struct{ NodeName string }
	Status struct {
		PodIP             string
		Conditions        []struct{ Type, Status, Reason, Message string }
		ContainerStatuses []struct {
			State struct {
				Running *struct{}
				Waiting struct{ Reason, Message string }
			}
		}
	}
}

// host returns the name of the pod in the cluster.
func (p podStatus) host() string {
	if part := p.Metadata.Labels["app.kubernetes.io/name"]; part != "node" {
		return part
	}
	return p.Metadata.Name + ".node"
}

func (p podStatus) runs() bool {
	all := p.Status.ContainerStatuses
	return len(all) > 0 && all[0].State.Running != nil
}

// homeless returns why the scheduler finds no machine for the pod, or "" if it has one.
func (p podStatus) homeless() string {
	for _, c := range p.Status.Conditions {
		if c.Type == "PodScheduled" && c.Reason == "Unschedulable" {
			return c.Message
		}
	}
	return ""
}

// Reasons for which a container waits. Those of a broken pod may pass by themselves, on a busy machine.
var (
	withoutImage = strings.Fields("ImagePullBackOff ErrImageNeverPull InvalidImageName ImageInspectError")
	broken       = strings.Fields("CrashLoopBackOff CreateContainerConfigError CreateContainerError RunContainerError")
)

// trouble returns an error if the pod cannot start. late says that it has had the time for it.
func (p podStatus) trouble(image string, late bool) error {
	for _, c := range p.Status.ContainerStatuses {
		switch w := c.State.Waiting; {
		case slices.Contains(withoutImage, w.Reason):
			return fmt.Errorf("%w: %s cannot get %s (%s: %s); load it there, or name the one of a registry with "+
				"IMAGE=registry.example/gossip", ErrNoImage, p.Spec.NodeName, image, w.Reason, w.Message)
		case late && slices.Contains(broken, w.Reason):
			return fmt.Errorf("%w: %s cannot start on %s (%s: %s)", errBroken, p.Metadata.Name, p.Spec.NodeName, w.Reason,
				w.Message)
		}
	}
	return nil
}

// awaitPods waits until a number of pods run, and returns them. They were created at the time began.
func (g *ground) awaitPods(ctx context.Context, wanted int, began time.Time) (running []podStatus, err error) {
	detail := ""
	err = live.PollFor(ctx, fmt.Sprintf("%d pods to run", wanted), upLimit, time.Second, func() (bool, error) {
		all, err := list[podStatus](ctx, g.kubectl, "pods")
		if err != nil {
			return false, err
		}
		running = slices.DeleteFunc(slices.Clone(all), func(p podStatus) bool { return !p.runs() })
		if len(running) >= wanted {
			return true, nil
		}
		detail = fmt.Sprintf("%d of %d run", len(running), wanted)
		placed, late := 0, time.Since(began) > placeLimit
		for _, p := range all {
			if err := p.trouble(g.backend.image(), late); err != nil {
				return false, err
			}
			if why := p.homeless(); why != "" {
				detail = why
			} else {
				placed++
			}
		}
		if late && placed < len(all) {
			return false, fmt.Errorf("%w: %d of %d fit (%s); PER_POD=%d runs more nodes in each pod", ErrTooLarge,
				placed, wanted, detail, 2*g.backend.perPod(g.spec.Nodes))
		}
		return false, nil
	})
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		err = fmt.Errorf("%w (%s)%s", err, detail, g.warnings(ctx))
	}
	return running, err
}

// warnings returns the last warning that Kubernetes has noted in the namespace. It tells why pods
// were not even created, such as a quota.
func (g *ground) warnings(ctx context.Context) string {
	text, err := g.kubectl.run(ctx, "get", "events", "--field-selector", "type=Warning", "--sort-by", ".lastTimestamp",
		"--output", `jsonpath={.items[-1:].message}`)
	if err != nil || text == "" {
		return ""
	}
	return ": " + text
}

// pod is a running pod, with the shell that the harness holds open in it.
type pod struct {
	*place.Shell
	name, machine string
	address       string // IP address
}

// sessionLimit is how long a new session may take to answer. On a busy machine one may never do it,
// while the next one works.
const (
	sessionLimit = 20 * time.Second
	sessionTries = 4
)

// connect waits until all pods run, and opens a session to each one that has none.
func (g *ground) connect(ctx context.Context) error {
	running, err := g.awaitPods(ctx, 2+g.podsOfNodes(), time.Now())
	if err != nil {
		return err
	}
	var mu sync.Mutex
	opening, ctx := errgroup.WithContext(ctx)
	opening.SetLimit(atOnce)
	for _, s := range slices.DeleteFunc(running, func(s podStatus) bool { return g.pods[s.host()] != nil }) {
		opening.Go(func() error {
			p, err := g.open(ctx, s)
			for try := 1; try < sessionTries && err != nil && ctx.Err() == nil; try++ {
				p, err = g.open(ctx, s)
			}
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				g.pods[s.host()] = p
			}
			return err
		})
	}
	return opening.Wait()
}

func (g *ground) open(ctx context.Context, s podStatus) (*pod, error) {
	p := &pod{name: s.Metadata.Name, machine: s.Spec.NodeName, address: s.Status.PodIP}
	p.Shell = &place.Shell{Name: "pod " + p.name + " on " + p.machine, Run: g.spec.Dir, Temp: `"$PWD"`}
	// The processes get their settings from the harness, and the pods of a run have no memory limit.
	session := g.kubectl.command(context.WithoutCancel(ctx), "exec", "--stdin", "--quiet", p.name, "--",
		"bash", "-c", `unset GOMEMLIMIT "${!GOSSIP_@}"; exec bash`)
	ctx, cancel := context.WithTimeout(ctx, sessionLimit)
	defer cancel()
	return p, p.Open(ctx, session)
}
