package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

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
