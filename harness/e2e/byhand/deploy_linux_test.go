package byhand

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/prometheus/procfs"

	"gossiprpc/harness/internal/backend/child"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/needs"
)

// TestOneMachineUsesLoopback runs the first commands of DEPLOY.md on free ports, and looks where they listen.
func TestOneMachineUsesLoopback(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	page, errPage := os.ReadFile("../../../docs/DEPLOY.md")
	programs, errBuild := local.Build(t.Context())
	ports, errPorts := local.FreePorts(t.Context(), 5)
	system, errSystem := procfs.NewDefaultFS()
	if err := errors.Join(errPage, errBuild, errPorts, errSystem); err != nil {
		t.Fatal(err)
	}
	var free []string
	for i, usual := range strings.Fields("8000 9000 8080 5001 5002") {
		free = append(free, usual, strconv.Itoa(ports[i]))
	}
	implied := map[string]string{"monitor": " --port 8000", "provider": " --port 9000"}
	for _, line := range regexp.MustCompile(`(?m)^go run \./(\w+) (.*)`).FindAllStringSubmatch(string(page), -1) {
		args := strings.Fields(strings.NewReplacer(free...).Replace(line[2] + implied[line[1]]))
		cmd := exec.CommandContext(t.Context(), filepath.Join(programs, line[1]), args...)
		cmd.Dir, cmd.Stderr = t.TempDir(), t.Output()
		p, err := child.Start(cmd)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = p.End() }) // the end of the context has killed it
	}
	err := live.Poll(t.Context(), "all five ports to be open on loopback", func() (bool, error) {
		const listening = 10
		sockets, err := system.NetTCP() //nolint:staticcheck // its successor is another module
		for _, s := range sockets {
			if s.St == listening && s.LocalAddr.IsLoopback() {
				ports = slices.DeleteFunc(ports, func(port int) bool { return port == int(s.LocalPort) })
			}
		}
		return len(ports) == 0, err
	})
	if err != nil {
		t.Errorf("%v: not %v", err, ports)
	}
}
