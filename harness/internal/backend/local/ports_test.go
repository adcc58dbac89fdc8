package local

import (
	"net"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"testing"

	"gossiprpc/internal/needs"
)

// A killed node's port is free, but must not go to a cluster that runs at the same time.
func TestPortsAreNotHandedOutTwice(t *testing.T) {
	seen := map[int]bool{}
	for range 100 {
		ports, err := FreePorts(t.Context(), 20)
		if err != nil {
			t.Fatal(err)
		}
		for _, port := range ports {
			if seen[port] {
				t.Fatalf("port %d was handed out twice", port)
			}
			seen[port] = true
		}
	}
}

// From its fork to its exec, a child process has copies of all sockets, also of the listener that has tried a port.
func TestPortsAreFreeWhileProgramsStart(t *testing.T) {
	needs.Source(t)
	if runtime.GOOS != "linux" {
		t.Skip("forks are held back only on Linux")
	}
	_ = exec.Command("./missing").Run() // before its first fork, Go tests the kernel with a fork that takes no lock
	var starting sync.WaitGroup
	t.Cleanup(starting.Wait)
	for range 4 {
		starting.Go(func() {
			for range 50 {
				_ = exec.Command("./missing").Run() // fails, but only after the fork
			}
		})
	}
	for range 400 {
		ports, err := FreePorts(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		l, err := net.Listen("tcp", hostport(ports[0]))
		if err != nil {
			t.Fatal(err)
		}
		_ = l.Close()
	}
}

// Two programs begin at the same port, and neither has started its processes yet.
func TestProgramsGetDifferentPorts(t *testing.T) {
	var pools [2]portPool
	var all []int
	for i := range 20 {
		ports, err := pools[i%2].take(t.Context(), 20)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, ports...)
	}
	if different := slices.Compact(slices.Sorted(slices.Values(all))); len(different) != len(all) {
		t.Errorf("only %d of %d ports are different", len(different), len(all))
	}
	if _, err := pools[0].take(t.Context(), maxClaims*blockSize); err != nil || len(pools[0].claims) != maxClaims {
		t.Errorf("%d blocks stay claimed, want %d: %v", len(pools[0].claims), maxClaims, err)
	}
	for _, claim := range append(pools[0].claims, pools[1].claims...) {
		_ = claim.Close()
	}
}
