package byhand

import (
	"cmp"
	"context"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// foreignImage is an image without the program gossipnode.
const foreignImage = "gossip-test-foreign"

// checkout is a folder with the project's files for Compose, in which a test types commands.
type checkout string

func newCheckout(t *testing.T) checkout {
	t.Helper()
	dir := t.TempDir()
	files := map[string]string{
		"three.txt":   "cluster 3 rr\nawait joined\nexpect alive node1..node3\n",
		"grows.txt":   "cluster 3 rr\nrepeat 2 add\nawait joined\nexpect alive node1..node5\n",
		"foreign.yml": "services: {node2: {image: " + foreignImage + "}}\n",
	}
	for _, name := range []string{"docker-compose.yml", "docker-compose.auto.yml", ".env"} {
		text := testfile.Text(t, filepath.Join("../../..", name))
		files[name] = text
	}
	for name, text := range files {
		testfile.Write(t, filepath.Join(dir, name), text)
	}
	return checkout(dir)
}

// run runs a command line that must end with the given exit code, and returns its output.
func (c checkout) run(t *testing.T, code int, line string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), commandLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-ec", line)
	cmd.Dir = string(c)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		t.Fatalf("%s: %v, want exit code %d:\n%s", line, err, code, out)
	}
	return string(out)
}

// TestAdviceWorks provokes each refusal of the backend compose that prints commands, and runs these commands. The run
// must then pass, and no earlier result may be lost. It leaves out go tool mage image, which has run before the tests.
func TestAdviceWorks(t *testing.T) {
	gossiprpc := buildForCompose(t)
	checkout(".").run(t, 0, `printf 'FROM gossip\nENV PATH=/usr/bin' | docker build -t `+foreignImage+" -")
	defer checkout(".").run(t, 0, "docker rmi "+foreignImage)
	const (
		up     = "docker compose up -d --scale node=1; "
		auto   = "docker compose -f docker-compose.auto.yml up -d --scale node=1; "
		result = "docker exec monitor-node sh -c 'echo earlier >results.txt'; "
		// used starts the containers with another WEB_PORT than the advice gets, so Compose wants to recreate the monitor.
		used = "WEB_PORT=0 " + up + result
	)
	advised := regexp.MustCompile(`(?m)^  (docker.*)$`)
	for _, c := range []struct{ name, before, project, script, want string }{
		{name: "nothing is up", script: "grows.txt", want: "node=3"},
		{name: "an odd project name", project: "My.Lab 1", want: "not running"},
		{name: "the script adds nodes", before: used, script: "grows.txt", want: "5 nodes"},
		{name: "a seed is stopped", before: used + "docker stop node1", want: "node1"},
		{name: "a seed is removed", before: used + "docker rm -f node2", want: "node2"},
		{name: "a seed is paused", before: used + "docker pause node2", want: "node2"},
		{name: "all are stopped", before: used + "docker compose stop", script: "grows.txt", want: "not running"},
		{name: "auto is up", before: auto, want: "auto.yml"},
		{name: "auto is too small", before: auto, script: "grows.txt", want: "auto.yml"},
		{name: "auto has made up fail", before: auto + "! " + up, want: "up -d"},
		{name: "only the web UI is up", before: "docker compose -f docker-compose.auto.yml up -d flask-app", want: "flask"},
		{
			name: "another image", want: "node2 has no program",
			before: "export COMPOSE_FILE=docker-compose.yml:foreign.yml; " + used,
		},
		{
			name: "a node from outside", want: "gossip-test-stranger",
			before: used + "docker run -dit --name gossip-test-stranger --network gossip-network gossip gossipnode; " +
				"docker run -dit --name gossip-test-idle --network gossip-network gossip",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Cleanup(func() { sweep(t) })
			t.Setenv("WEB_PORT", strconv.Itoa(needs.Port(t)))
			t.Setenv("COMPOSE_PROJECT_NAME", cmp.Or(c.project, "gossiprpc"))
			here := newCheckout(t)
			here.run(t, 0, compose(c.before))
			scenario := gossiprpc + " scenario --backend compose " + cmp.Or(c.script, "three.txt")
			refusal := here.run(t, 2, scenario)
			t.Log(refusal)
			if !strings.Contains(refusal, c.want) || strings.Contains(refusal, "gossip-test-idle") {
				t.Errorf("want %q in the refusal, and no idle container", c.want)
			}
			if c.before != "" && strings.Contains(refusal, " up -d") && !strings.Contains(refusal, maker(t)+" up -d") {
				t.Errorf("want advice for %s, which has made the containers", maker(t))
			}
			for _, command := range advised.FindAllStringSubmatch(refusal, -1) {
				here.run(t, 0, command[1])
			}
			here.run(t, 0, scenario)
			if strings.Contains(c.before, result) {
				here.run(t, 0, "docker exec monitor-node grep earlier results.txt || grep earlier saved-results.txt")
			}
		})
	}
}

// maker returns how advice must name the Compose under test. Version 2 may be installed under both names.
func maker(t *testing.T) string {
	t.Helper()
	version := checkout(".").run(t, 0, compose("docker compose version --short"))
	if composeCommand() == "docker-compose" && !strings.HasPrefix(version, "1.") {
		return "compose"
	}
	return composeCommand()
}
