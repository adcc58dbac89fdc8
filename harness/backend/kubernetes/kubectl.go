package kubernetes

import (
	"context"
	"os/exec"

	"gossiprpc/harness/tasks/tools"
)

// kubectl runs the kubectl command for one namespace.
type kubectl struct{ context, namespace string }

func (b *Backend) kubectl(namespace string) kubectl { return kubectl{b.Context, namespace} }

func (k kubectl) command(ctx context.Context, args ...string) *exec.Cmd {
	var where []string
	if k.context != "" {
		where = append(where, "--context", k.context)
	}
	if k.namespace != "" {
		where = append(where, "--namespace", k.namespace)
	}
	return exec.CommandContext(ctx, "kubectl", append(where, args...)...)
}

// run runs a command and returns its output.
func (k kubectl) run(ctx context.Context, args ...string) (string, error) {
	return tools.OutputOf(k.command(ctx, args...))
}
