package needs

import (
	"net"
	"os/exec"
	"sync"
	"testing"
)

// Of 300 ports that are closed again, Linux hands out several twice.
func TestNoPortIsGivenTwice(t *testing.T) {
	given := map[int]bool{}
	for range 300 {
		port := Port(t)
		if given[port] {
			t.Fatalf("port %d was given twice among %d", port, len(given)+1)
		}
		given[port] = true
	}
}

func TestProgramsCanListenAndRestart(t *testing.T) {
	address := Address(t)
	for range 2 {
		if c, err := new(net.Dialer).DialContext(t.Context(), "tcp", address); err == nil {
			t.Fatalf("something listens at %s", c.RemoteAddr())
		}
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// From its fork to its exec, a child process has copies of all sockets, also of a listener that Port has just closed.
func TestPortIsFreeWhileProgramsStart(t *testing.T) {
	Source(t)
	var starting sync.WaitGroup
	t.Cleanup(starting.Wait)
	for range 4 {
		starting.Go(func() {
			for range 50 {
				_ = exec.Command("./missing").Run() // fails, but only after the fork
			}
		})
	}
	for range 300 {
		l, err := net.Listen("tcp", Address(t))
		if err != nil {
			t.Fatal(err)
		}
		_ = l.Close()
	}
}
