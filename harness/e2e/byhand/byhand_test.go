//go:build !windows

package byhand

import (
	"context"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/wire/statesfile"
)

const (
	// patience is how long expected output may take. A test case takes up to its detection bound,
	// which is about 20 s.
	patience = 60 * time.Second
	// commandLimit is how long a command on the host may take. A mage target first builds the harness.
	commandLimit = 5 * time.Minute
	// atOnce is how long it may take after a Ctrl-C until the shell's prompt is back. The process
	// itself takes milliseconds; the rest allows for a busy machine.
	atOnce = 3 * time.Second
)

// TestByHand types the commands of docs/BY-HAND.md into real terminals, and then the sessions in testdata.
func TestByHand(t *testing.T) {
	needs.Containers(t)
	needsDocker(t)
	steps := slices.Concat(stepsOf(t, pageFile), stepsOf(t, sessionsFile))
	// Use any free port of this machine for the web UI.
	t.Setenv("WEB_PORT", "0")
	// Only the page's mage targets read these variables. The programs in the containers keep their normal pace.
	t.Setenv("SPEED", "5")
	t.Setenv("BEGIN", "joined")
	t.Setenv("RUNS", t.TempDir())
	terminals := map[string]*terminal{}
	t.Cleanup(func() {
		sweep(t)
		for _, term := range terminals {
			term.close()
		}
	})
	for _, s := range steps {
		if s.kind == directive {
			words := strings.Fields(s.text) // joined TERMINAL NODE...
			joined(t, terminals[words[1]], words[2:])
			continue
		}
		term := terminals[s.terminal]
		if term == nil {
			term = openTerminal(t, s.terminal)
			terminals[s.terminal] = term
		}
		var err error
		limit := patience
		switch s.kind {
		case shell:
			if term.interrupted {
				limit = atOnce
			}
			err = term.typeAtPrompt(compose(s.text), limit)
			if err == nil && (s.terminal == "host" || s.text == "exit") {
				// The next steps in other terminals need this command to have ended, or the container to be gone.
				err = term.awaitPrompt(commandLimit)
			}
		case program:
			err = term.typeLine(s.text)
		case control:
			err = term.interrupt()
		case expect:
			err = term.await(s.text, limit)
		}
		if err != nil {
			t.Fatalf("line %d, %q in the terminal %s: %v", s.line, s.text, s.terminal, err)
		}
	}
}

// needsDocker skips the test if there is no engine, image or Compose, or if other containers
// already use the names. In CI the test fails instead.
func needsDocker(t *testing.T) {
	t.Helper()
	if err := exec.CommandContext(t.Context(), "docker", "image", "inspect", "gossip").Run(); err != nil {
		t.Skip("no docker engine, or no image gossip (go tool mage image)")
	}
	needsCompose(t)
	out, err := exec.CommandContext(t.Context(), "docker", "ps", "-a", "--format", "{{.Names}}").Output()
	if err != nil {
		t.Fatal(err)
	}
	if exec.CommandContext(t.Context(), "docker", "network", "inspect", "gossip-network").Run() == nil {
		t.Skip("docker compose down first: there is a network gossip-network")
	}
	for name := range strings.Lines(string(out)) {
		for _, ours := range []string{"node1", "node2", "monitor-node", "provider-node", "flask-app", "gossiprpc_node"} {
			if strings.HasPrefix(name, ours) {
				t.Skip("docker compose down first: there is a container " + name)
			}
		}
	}
}

// sweep removes what an interrupted test has left behind. needsDocker has checked that nobody else
// uses these names.
func sweep(t *testing.T) {
	t.Helper()
	needs.Processes(t)
	out, err := exec.CommandContext(context.Background(), "sh", "-c", "cd ../../.. && "+composeCommand()+
		" -f docker-compose.auto.yml down -v --timeout 2 2>&1; "+
		"docker rm -f $(docker ps -aq --filter network=gossip-network) 2>/dev/null; "+
		"docker network rm gossip-network 2>/dev/null; true").CombinedOutput()
	if err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

// joined waits until these nodes have heard of each other, according to the states that the monitor
// has collected.
func joined(t *testing.T, monitor *terminal, names []string) {
	t.Helper()
	nodes := make([]live.Node, len(names))
	for i, name := range names {
		nodes[i] = live.Node{Name: name, Address: gossip.Address(name + ":5000")}
	}
	deadline := time.Now().Add(2 * time.Minute)
	for {
		if err := monitor.typeLine("collect"); err != nil {
			t.Fatal(err)
		}
		if err := monitor.await("states.json and ip_mapping.json written", patience); err != nil {
			t.Fatal(err)
		}
		text, err := exec.CommandContext(t.Context(), "docker", "exec", "monitor-node", "cat", "states.json").Output()
		if err != nil {
			t.Fatal(err)
		}
		collected, err := statesfile.Generations(text)
		if err != nil {
			t.Fatal(err)
		}
		missing := live.Collected(collected).Missing(nodes)
		if len(missing) == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("not heard of, by who has not heard: %v", missing)
		}
		<-time.After(500 * time.Millisecond)
	}
}
