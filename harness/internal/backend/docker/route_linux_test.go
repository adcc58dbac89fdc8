package docker

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/internal/needs"
)

// answering listens at an address, and sends a word to each caller. It returns the function that ends it.
func answering(t *testing.T, address, word string) (stop func()) {
	t.Helper()
	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			_, _ = io.WriteString(conn, word) // the caller checks what arrives
			conn.Close()
		}
	})
	stop = func() { l.Close(); serving.Wait() }
	t.Cleanup(stop)
	return stop
}

// localShell returns a shell on this machine, which stands for that of a container.
func localShell(t *testing.T) *place.Shell {
	t.Helper()
	needs.Processes(t)
	needs.Program(t, "bash", "-c", "")
	shell := &place.Shell{Name: "the shell", Run: t.TempDir(), Temp: t.TempDir()}
	if err := shell.Open(t.Context(), exec.Command("bash")); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(shell.Close)
	return shell
}

// answer returns the word of the server that the harness reaches if it dials a process.
func answer(t *testing.T, b *processContainer, address string) string {
	conn, err := b.Dial(t.Context(), address)
	if err != nil {
		return "no connection"
	}
	defer conn.Close()
	text, _ := io.ReadAll(conn) // an error leaves the word incomplete
	return string(text)
}

// A mock engine says that it has published the monitor at a port on which a server of this machine listens.
func TestRemoteEngine(t *testing.T) {
	shell, inside, published := localShell(t), needs.Address(t), needs.Address(t)
	answering(t, inside, "shell")
	answering(t, published, "port")
	_, port, _ := net.SplitHostPort(published)
	mock := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Api-Version", leastAPI)
		fmt.Fprintf(w, `{"NetworkSettings": {"Ports": {"8000/tcp": [{"HostIp": "127.0.0.1", "HostPort": %q}]}}}`, port)
	})
	setOrUnset(t, "DOCKER_CERT_PATH", "")
	for _, c := range []struct{ network, address, want string }{
		{"unix", filepath.Join(t.TempDir(), "engine"), "port"},
		{"tcp", needs.Address(t), "shell"},
	} {
		l, err := net.Listen(c.network, c.address)
		if err != nil {
			t.Fatal(err)
		}
		server := &httptest.Server{Listener: l, Config: &http.Server{Handler: mock}}
		server.Start()
		t.Cleanup(server.Close)
		engine, err := Dial(t.Context(), c.network+"://"+c.address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { engine.Close() })
		b := &processContainer{Shell: shell, container: "id", role: cluster.Role{Name: harness.Monitor}}
		if err := (&ground{engine: engine}).locate(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		if got := answer(t, b, inside); got != c.want {
			t.Errorf("with an engine over %s: %q, want %q", c.network, got, c.want)
		}
	}
}

// A harness in a container cannot reach the engine's loopback address.
func TestTheFirstConnectionDecidesTheRoute(t *testing.T) {
	shell := localShell(t)
	inside, published := needs.Address(t), needs.Address(t)
	expect := func(b *processContainer, when, want string) {
		t.Helper()
		if got := answer(t, b, inside); got != want {
			t.Errorf("%s: %q, want %q", when, got, want)
		}
	}
	inContainer, onHost := &processContainer{Shell: shell, published: published},
		&processContainer{Shell: shell, published: published}
	expect(inContainer, "before the process listens", "no connection")
	expect(onHost, "before the process listens", "no connection")
	answering(t, inside, "shell")
	expect(inContainer, "if the port is out of reach", "shell")
	stop := answering(t, published, "port")
	expect(inContainer, "if another program takes the port's number later", "shell")
	expect(onHost, "if the port answers", "port")
	stop()
	expect(onHost, "if the port has answered before", "no connection")
}
