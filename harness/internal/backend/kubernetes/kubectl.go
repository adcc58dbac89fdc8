package kubernetes

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"gossiprpc/harness/internal/support/tools"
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
	cmd := exec.CommandContext(ctx, "kubectl", append(where, args...)...)
	if args[0] == "delete" {
		// A user's kuberc can make delete ask first. Without an answer it deletes nothing, and reports success.
		// An old kubectl lacks the flag --interactive, and KUBERC=off would also drop the user's security settings.
		cmd.Stdin = strings.NewReader("y\n")
	}
	return cmd
}

// run runs a command and returns its output.
func (k kubectl) run(ctx context.Context, args ...string) (string, error) {
	return tools.OutputOf(k.command(ctx, args...))
}

// list returns the resources of a kind. T has the parts of their descriptions that the caller reads.
func list[T any](ctx context.Context, k kubectl, kind string, flags ...string) ([]T, error) {
	text, err := k.run(ctx, slices.Concat([]string{"get", kind}, flags, []string{"--output", "json"})...)
	if err != nil {
		return nil, err
	}
	var found struct{ Items []T }
	if err := json.Unmarshal([]byte(text), &found); err != nil {
		return nil, fmt.Errorf("kubectl get %s: %w", kind, err)
	}
	return found.Items, nil
}
