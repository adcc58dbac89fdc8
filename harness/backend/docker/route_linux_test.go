package docker

import (
	"io"
	"net"
	"os/exec"
	"sync"
	"testing"

	"gossiprpc/harness/backend/place"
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

// A harness in a container cannot reach the engine's loopback address. A local shell stands for the container here.
func TestTheFirstConnectionDecidesTheRoute(t *testing.T) {
	needs.Processes(t)
	needs.Program(t, "bash", "-c", "")
	shell := &place.Shell{Name: "the shell", Run: t.TempDir(), Temp: t.TempDir()}
	if err := shell.Open(t.Context(), exec.Command("bash")); err != nil {
		t.Fatal(err)
	}
	defer shell.Close()
	inside, published := needs.Address(t), needs.Address(t)
	expect := func(b *box, when, want string) {
		t.Helper()
		got := "no connection"
		if conn, err := b.Dial(t.Context(), inside); err == nil {
			text, _ := io.ReadAll(conn) // an error leaves the word incomplete
			conn.Close()
			got = string(text)
		}
		if got != want {
			t.Errorf("%s: %q, want %q", when, got, want)
		}
	}
	inContainer, onHost := &box{Shell: shell, published: published}, &box{Shell: shell, published: published}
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
