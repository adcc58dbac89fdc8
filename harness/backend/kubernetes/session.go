package kubernetes

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness/backend/place"
)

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
