package docker

import (
	"context"
	"fmt"
	"os"
	"testing"

	"go.uber.org/goleak"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/internal/needs"
)

// crashEnv is an environment variable with a prefix. If it is set, the test binary starts a cluster
// with this prefix and waits until it is killed.
const crashEnv = "GOSSIP_TEST_CRASH_PREFIX"

func TestMain(m *testing.M) {
	if prefix := os.Getenv(crashEnv); prefix != "" {
		startAndHang(prefix)
	}
	goleak.VerifyTestMain(m)
}

func startAndHang(prefix string) {
	dir, err := os.MkdirTemp("", "gossip-crash-")
	if err == nil {
		_, err = (&Backend{Image: os.Getenv(needs.Image), Prefix: prefix}).Start(context.Background(), specOf(2, dir))
	}
	fmt.Println("started", err)
	select {}
}

func specOf(nodes int, dir string) harness.ClusterSpec {
	scrr, _ := catalog.ByName("scrr")
	p := catalog.DefaultParameters(scrr)
	p.Timing = p.Timing.Scaled(5)
	return harness.ClusterSpec{Parameters: p, Nodes: nodes, Seed: 1, Dir: dir}
}
