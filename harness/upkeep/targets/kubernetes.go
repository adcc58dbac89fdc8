package main

import (
	"context"
	"io"

	"gossiprpc/harness/tasks"
)

// kubernetesTest runs the demo and the scenarios of scenariosInContainers on the Kubernetes cluster of the
// current context. CI has no such cluster.
func kubernetesTest(ctx context.Context, out io.Writer, environ []string) error {
	o, err := tasks.Read("kubernetes:test", out, environ, "BACKEND=kubernetes")
	if err != nil {
		return err
	}
	outcomes, err := inContainers(ctx, out, o, true, o.Backend)
	if err == nil {
		demo, errDemo := tasks.Announced(ctx, out, o, "demo")
		if err = errDemo; err == nil {
			outcomes = append(outcomes, demo)
		}
	}
	return tasks.Conclude(out, outcomes, err)
}
