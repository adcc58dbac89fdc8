package byhand

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/needs"
)

// buildForCompose says that the test needs Compose, and returns the path of a gossiprpc that needs no C library.
func buildForCompose(t *testing.T) (gossiprpc string) {
	t.Helper()
	needs.Minutes(t)
	needs.Containers(t)
	needsDocker(t)
	gossiprpc = filepath.Join(t.TempDir(), "gossiprpc")
	if _, err := tools.OutputIn(t.Context(), "../../..", []string{"CGO_ENABLED=0"},
		"go", "build", "-o", gossiprpc, "./harness/gossiprpc"); err != nil {
		t.Fatal(err)
	}
	return gossiprpc
}

// composeUp is like buildForCompose, and also starts the containers for four nodes.
func composeUp(t *testing.T) (gossiprpc string) {
	t.Helper()
	gossiprpc = buildForCompose(t)
	t.Cleanup(func() { sweep(t) })
	checkout("../../..").run(t, 0, compose("WEB_PORT=0 docker compose up -d --scale node=2"))
	return gossiprpc
}

// A CI job runs in a container that has the engine's socket, but neither its network nor the docker command.
func TestHarnessInAContainer(t *testing.T) {
	gossiprpc := composeUp(t)
	host, err := tools.Output(t.Context(), "docker", "context", "inspect", "--format", "{{.Endpoints.docker.Host}}")
	socket, local := strings.CutPrefix(host, "unix://")
	if err != nil || !local {
		t.Skipf("needs an engine with a local socket: %q, %v", host, err)
	}
	for _, backend := range []string{"compose", "docker"} {
		out, err := tools.Output(t.Context(), "docker", "run", "--rm", "--user", "root", "--network", "none",
			"--volume", socket+":/var/run/docker.sock", "--volume", gossiprpc+":/usr/local/bin/gossiprpc:ro",
			"--env", fmt.Sprintf("PREFIX=gossip-test-inside-%d-", os.Getpid()),
			"gossip", "gossiprpc", "scenario", "revive", "--backend", backend, "--nodes", "4", "--speed", "3")
		if err != nil || !strings.Contains(out, "on "+backend) || !strings.Contains(out, "\npassed; ") {
			t.Errorf("%s: %v\n%s", backend, err, out)
		}
	}
}

// TestGoOnByHand types the commands that a kept cluster prints: it restarts the dead node, and kills another one.
func TestGoOnByHand(t *testing.T) {
	gossiprpc := composeUp(t)
	harness, host, node := openTerminal(t, "harness"), openTerminal(t, "host"), openTerminal(t, "node")
	for _, term := range []*terminal{harness, host, node} {
		t.Cleanup(term.close)
	}
	must := func(errs ...error) {
		t.Helper()
		for _, err := range errs {
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	must(harness.typeAtPrompt(gossiprpc+" scenario single --backend compose --nodes 4 --speed 3 --keep-cluster --runs "+
		t.TempDir(), patience), harness.await("until you press Ctrl-C", commandLimit))
	harness.mu.Lock()
	said := harness.all
	harness.mu.Unlock()
	printed := func(heading string) string {
		t.Helper()
		found := regexp.MustCompile(`(?m)^` + heading + `.*:\n  (.*)$`).FindStringSubmatch(said)
		if found == nil {
			t.Fatalf("no command after %q in:\n%s", heading, said)
		}
		return found[1]
	}
	// awaitResult repeats the command that shows results.txt until it has so many blocks.
	awaitResult := func(blocks int) error {
		return host.typeAtPrompt(fmt.Sprintf(`until (($(%s | grep -c Consensus) == %d)); do sleep 0.2; done`,
			printed("Show results.txt"), blocks), patience)
	}
	typeOne := printed("Type a line at the menu")
	must(node.typeAtPrompt(printed("Start node4 again"), patience), node.await("listening on", patience))
	must(host.typeAtPrompt(strings.Replace(typeOne, "echo 1", "echo 3", 1), patience), awaitResult(2))
	must(host.typeAtPrompt(printed("Kill node3"), patience), host.typeAtPrompt(typeOne, patience), awaitResult(3))
	must(host.awaitPrompt(patience), harness.interrupt(), harness.await("the containers stay", patience),
		harness.await("passed", patience))

	// The node that the user has started is still running, and the next run names it.
	must(harness.typeAtPrompt(gossiprpc+` scenario single --backend compose --nodes 4; echo "exit code $?"`, patience),
		harness.await("gossiprpc...node...2: gossipnode (process ...)", patience), harness.await("exit code 2", patience))
}
