package deploy

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestStatedConfinement checks that the files ask for what DEPLOY.md promises. It starts no orchestrator.
func TestStatedConfinement(t *testing.T) {
	const units, stack, policies = "systemd/*.service", "swarm/stack.yml", "kubernetes/network.yaml"
	for _, c := range []struct {
		files, begins string
		lines         int
	}{
		{units, "DynamicUser=yes", 3},
		{units, "NoNewPrivileges=yes", 3},
		{units, "Environment=GOSSIP_METRICS=127.0.0.1:", 3},
		{stack, "<<: *process", 3},
		{stack, "read_only: true", 1},
		{stack, "init: true", 1},
		{stack, "user:", 0},
		{stack, `test: ["${HEALTH_CHECK_KIND:-CMD}", gossipnode, health,`, 1},
		{stack, "resources: {limits: {memory: ", 3},
		{"kubernetes/*.yaml", "runAsNonRoot: true", 3},
		{"kubernetes/*.yaml", "readOnlyRootFilesystem: true", 3},
		{"kubernetes/*.yaml", "limits: {memory: ", 3},
		{"kubernetes/*.yaml", "- configMapRef: {name: settings}", 3}, // a cluster name must reach all programs
		{"kubernetes/*.yaml", "livenessProbe:", 3},
		{"kubernetes/*.yaml", "readinessProbe:", 3},
		{"kubernetes/*.yaml", "httpGet: {path: /healthz, port: metrics}", 5},
		{"kubernetes/node.yaml", "httpGet: {path: /readyz, port: metrics}", 1},
		{"kubernetes/node.yaml", "shareProcessNamespace: true", 1},
		{"kubernetes/node.yaml", "terminationGracePeriodSeconds: 10", 1},
		{policies, "- {key: app.kubernetes.io/name, operator: In, values: [node, monitor, provider]}", 1},
		{policies, `matchLabels: {gossip-metrics: "yes"}`, 1},
	} {
		names, err := filepath.Glob(c.files)
		if err != nil {
			t.Fatal(err)
		}
		found := 0
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			for line := range strings.Lines(string(text)) {
				if strings.HasPrefix(strings.TrimSpace(line), c.begins) {
					found++
				}
			}
		}
		if found != c.lines {
			t.Errorf("%s: %d lines begin with %q, want %d", c.files, found, c.begins, c.lines)
		}
	}
}
