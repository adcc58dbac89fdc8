package program

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

func TestThePageReadsOneStatusAtATime(t *testing.T) {
	m := inProcessMonitor{turn: make(chan struct{}, 1)}
	m.turn <- struct{}{} // another viewer's status is being read
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := m.Status(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("a second viewer: %v, want it to wait", err)
	}
}

// TestATakenPageEndsTheMonitorBeforeItBegins also checks that no menu hides the error.
func TestATakenPageEndsTheMonitorBeforeItBegins(t *testing.T) {
	taken := xmlrpctest.Listen(t)
	var stdout, stderr strings.Builder
	code := run(t.Context(), []string{
		"--bind", "127.0.0.1", "--advertise", "127.0.0.1", "--port", strconv.Itoa(needs.Port(t)), "--web", taken.Addr().String(),
	}, strings.NewReader(""), &stdout, &stderr)
	if code != 1 || stdout.Len() > 0 || !strings.Contains(stderr.String(), "monitor: web UI: listen") {
		t.Errorf("exit code %d, output %q, errors %q", code, stdout.String(), stderr.String())
	}
}

func TestTheDashboardOfALocalMonitorListensOnLoopback(t *testing.T) {
	for _, c := range []struct{ monitor, listen, want string }{
		{"127.0.0.1", "", "127.0.0.1"},
		{"http://localhost", "", "127.0.0.1"},
		{"127.0.0.1", "0.0.0.0", "localhost"}, // the link to a port on all addresses
	} {
		port, stderr, ended := ":"+strconv.Itoa(needs.Port(t)), newScreen(), make(chan int)
		monitor := c.monitor + ":" + strconv.Itoa(needs.Port(t))
		args := []string{"dashboard", "--monitor", monitor, "--listen", c.listen + port}
		ctx, stop := context.WithCancel(t.Context())
		go func() { ended <- run(ctx, args, nil, newScreen(), stderr) }()
		if got := stderr.await(t, port); !strings.HasSuffix(got, "web UI on http://"+c.want+port) {
			t.Errorf("%q: %q, want the host %s", args, got, c.want)
		}
		stop()
		<-ended
	}
}
