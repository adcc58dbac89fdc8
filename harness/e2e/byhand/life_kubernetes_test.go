//go:build !windows

package byhand

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"gossiprpc/internal/needs"
)

func TestLifeUnderKubernetes(t *testing.T) {
	image := needs.Kubernetes(t)
	const kubectl = "kubectl -n gossip-life "
	const rollout = "\n" + kubectl + "rollout status statefulset node --timeout 4m"
	const scale, remove = kubectl + "scale statefulset node --replicas=", `kubectl delete --ignore-not-found -k "$PLAIN"`
	operate(t, deployment{
		env:   []string{"PLAIN=" + overlay(t, "kubernetes", image), "LOCKED=" + overlay(t, "kubernetes-key", image)},
		start: `kubectl apply -k "$PLAIN"` + rollout, stop: remove, remove: remove,
		crash: scale + "3", revive: scale + "4" + rollout, victim: "node-3.node:5000",
		addKey:  `kubectl apply -k "$LOCKED"; ` + kubectl + `create secret generic key --from-file=key="$KEY"` + rollout,
		restart: kubectl + "rollout restart statefulset node" + rollout,
		monitor: "echo monitor-0", nodes: kubectl + "get pods -l app.kubernetes.io/name=node -o name",
		exec: kubectl + "exec %s --",
		logs: kubectl + "get pods; " + kubectl + "logs --prefix --tail 10 -l app.kubernetes.io/part-of=gossip",
	})
}

// overlay returns the folder of an overlay for a folder of deploy. It changes only namespace, image and size.
func overlay(t *testing.T, base, image string) (folder string) {
	t.Helper()
	folder, errLinks := filepath.EvalSymlinks(t.TempDir())
	absolute, errAbsolute := filepath.Abs("../../../deploy/" + base)
	relative, errRelative := filepath.Rel(folder, absolute) // kustomize takes no absolute path
	text := fmt.Appendf(nil, `
resources: [%q]
namespace: gossip-life
replicas: [{name: node, count: %d}]
patches:
  - target: {kind: StatefulSet|Deployment}
    patch: |
      - {op: replace, path: /spec/template/spec/containers/0/image, value: %q}
`, relative, lifeNodes, image)
	errWrite := os.WriteFile(filepath.Join(folder, "kustomization.yaml"), text, 0o600)
	if err := errors.Join(errLinks, errAbsolute, errRelative, errWrite); err != nil {
		t.Fatal(err)
	}
	return folder
}
