package needs

import (
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

// KubernetesImage is the variable that lets tests use the cluster of kubectl's current context. It names the image
// that the cluster can pull. go tool mage kubernetes:test sets it.
const KubernetesImage = "TEST_KUBERNETES_IMAGE"

// Kubernetes returns the value of [KubernetesImage], and skips the test if there is none. No other set of tests may
// touch the user's cluster.
func Kubernetes(tb testing.TB) (image string) {
	tb.Helper()
	if image = os.Getenv(KubernetesImage); image == "" {
		tb.Attr(LeftTo, "kubernetes:test")
		tb.Skip("needs a Kubernetes cluster: runs with " + KubernetesImage + "=IMAGE")
	}
	Processes(tb)
	return image
}

// Swarm says that the test deploys a stack, which only test:all does. It skips the test unless Docker manages a swarm.
// In CI it makes a swarm for the time of the test.
func Swarm(tb testing.TB) {
	tb.Helper()
	Minutes(tb)
	Containers(tb)
	if os.Getenv("CI") == "" {
		Program(tb, "docker", "node", "ls")
		return
	}
	lockSwarm(tb)
	if exec.CommandContext(tb.Context(), "docker", "node", "ls").Run() == nil {
		return
	}
	swarm := func(args ...string) {
		cmd := exec.CommandContext(context.Background(), "docker", append([]string{"swarm"}, args...)...)
		if said, err := cmd.CombinedOutput(); err != nil {
			tb.Fatalf("%s: %v: %s", cmd, err, said)
		}
	}
	swarm("init", "--advertise-addr", "127.0.0.1")
	tb.Cleanup(func() { swarm("leave", "--force") })
}

// lockSwarm waits until no other package tests on the swarm, because the end of such a test removes the swarm. The lock
// is an abstract socket, which Linux frees with its process.
func lockSwarm(tb testing.TB) {
	tb.Helper()
	for tick := time.Tick(time.Second); ; <-tick {
		lock, err := new(net.ListenConfig).Listen(tb.Context(), "unix", "@gossiprpc-test-swarm")
		if err == nil {
			tb.Cleanup(func() { lock.Close() })
			return
		}
		if !errors.Is(err, syscall.EADDRINUSE) {
			tb.Fatalf("lock the swarm: %v", err)
		}
	}
}
