package main

import (
	"context"
	"io"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/internal/needs"
)

// kubernetesTest runs the shipped manifests, the demo and all scripts of [containerJobs] on the Kubernetes
// cluster of the current context. CI has no such cluster.
func kubernetesTest(ctx context.Context, out io.Writer, v settings.Values) error {
	o, err := commands.Prepare(ctx, out, v)
	if err != nil {
		return err
	}
	if err := command(ctx, out, []string{needs.KubernetesImage + "=" + v.Image},
		"go", "test", "-count=1", "-timeout=30m", "-run=TestLifeUnderKubernetes", "./harness/e2e/byhand"); err != nil {
		return err
	}
	outcomes, err := inContainers(ctx, out, o, true, 1)
	if err == nil {
		demo, errDemo := commands.Announced(ctx, out, o, "demo")
		if err = errDemo; err == nil {
			outcomes = append(outcomes, demo)
		}
	}
	return commands.Conclude(out, outcomes, err)
}
