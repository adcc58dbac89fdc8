package deploy

import (
	"bytes"
	"path/filepath"
	"regexp"
	"testing"

	"gossiprpc/internal/testfile"
)

func TestComposePublishesOnLoopbackAndHasAnInitProcess(t *testing.T) {
	for _, name := range []string{"../docker-compose.yml", "../docker-compose.auto.yml"} {
		text := testfile.Read(t, name)
		const want = `["${WEB_BIND:-127.0.0.1}:${WEB_PORT:-5000}:5000"]`
		if ports := regexp.MustCompile(`ports: *(.*)`).FindAllSubmatch(text, -1); len(ports) != 1 ||
			string(ports[0][1]) != want {
			t.Errorf("%s publishes %q, want only %s", name, ports, want)
		}
		if !regexp.MustCompile(`x-gossip: &gossip\n(  .*\n)*  init: true\b`).Match(text) {
			t.Errorf("%s: the services have no init process", name)
		}
	}
}

// Under an init process, Ctrl-Z stops a process at a terminal. Only test:all types it, in harness/e2e/byhand.
func TestTerminalsWithoutAShellIgnoreCtrlZ(t *testing.T) {
	for _, name := range []string{"../docker-compose.auto.yml", "swarm/stack.yml"} {
		text := testfile.Read(t, name)
		terminals := bytes.Count(text, []byte("tty: true"))
		if guarded := bytes.Count(text, []byte("entrypoint: [env, --ignore-signal=TSTP]")); guarded != terminals {
			t.Errorf("%s asks for a terminal in %d places, and ignores Ctrl-Z in %d", name, terminals, guarded)
		}
	}
}

// Swarm publishes a port on all addresses of a machine, so a stack must not do that unless its user asks for it.
func TestSwarmPublishesOnlyOnRequest(t *testing.T) {
	files, err := filepath.Glob("swarm/*.yml")
	if err != nil || len(files) == 0 {
		t.Fatalf("the files of the stack: %v, %v", files, err)
	}
	for _, name := range files {
		text := testfile.Read(t, name)
		if publishes := bytes.Contains(text, []byte("ports:")); publishes != (filepath.Base(name) == "web.yml") {
			t.Errorf("%s publishes a port: %v; want that only of web.yml", name, publishes)
		}
	}
}
