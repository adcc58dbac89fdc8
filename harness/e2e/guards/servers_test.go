package guards

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/metrics"
	"gossiprpc/internal/viewer"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
	"gossiprpc/monitor/dashboard"
)

// port is a server with its default limits, on a network in memory. Its connections have no buffers.
type port struct {
	net.Listener
	network *membertest.Network
	open    atomic.Int32 // connections that the server has not closed
}

func (p *port) Accept() (net.Conn, error) {
	c, err := p.Listener.Accept()
	if err != nil {
		return nil, err
	}
	p.open.Add(1)
	return &countedConn{c, sync.OnceFunc(func() { p.open.Add(-1) })}, nil
}

type countedConn struct {
	net.Conn
	closed func()
}

func (c *countedConn) Close() error {
	c.closed()
	return c.Conn.Close()
}

func (p *port) dial(t *testing.T, from string) net.Conn {
	t.Helper()
	c, err := p.network.Config(from+":1").Dial(t.Context(), "tcp", p.Addr().String())
	check(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func (p *port) wantOpen(t *testing.T, when string, want int) {
	t.Helper()
	synctest.Wait()
	if got := int(p.open.Load()); got != want {
		t.Fatalf("%s: %d connections are open, want %d", when, got, want)
	}
}

// stuckMetrics returns the metrics of a process that takes an hour for a snapshot.
func stuckMetrics() *metrics.Metrics {
	return metrics.New("test", func(ctx context.Context) (int, error) {
		select {
		case <-ctx.Done():
		case <-time.After(time.Hour):
		}
		return 0, ctx.Err()
	}, func(int, func(metrics.Sample)) {})
}

// onPort runs a subtest in virtual time, with the server "rpc", "web" or "metrics".
func onPort(t *testing.T, server, name string, test func(*testing.T, *port)) {
	t.Run(server+" "+name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			log := slog.New(slog.DiscardHandler)
			rpc := xmlrpctest.NewServer(t, nil, xmlrpc.DefaultServerOptions())
			run := map[string]func(context.Context, net.Listener) error{
				"rpc":     rpc.Serve,
				"web":     dashboard.New(dashboard.Options{Logger: log, Hub: viewer.NewHub(1 << 20)}).Serve,
				"metrics": func(ctx context.Context, l net.Listener) error { return stuckMetrics().Serve(ctx, l, log) },
			}[server]
			p, ended := &port{network: membertest.NewNetwork()}, make(chan error)
			p.Listener = p.network.Config("server:1").Listener
			go func() { ended <- run(t.Context(), p) }()
			t.Cleanup(func() {
				check(t, <-ended)
				<-time.After(time.Second) // net/http lingers after a refusal
			})
			test(t, p)
		})
	})
}

func TestSlowCallersAreDisconnected(t *testing.T) {
	const halfHeader = "POST / HTTP/1.1\r\n"
	for _, c := range []struct {
		server, name, sends string
		reads               bool
		after               time.Duration
	}{
		{"rpc", "header", halfHeader, true, 10 * time.Second},
		{"rpc", "body", callHeader(100), true, 10 * time.Second},
		{"rpc", "longer body", callHeader(320 << 10), true, 15 * time.Second},
		{"rpc", "longest body", callHeader(16 << 20), true, 30 * time.Second},
		{"rpc", "answer", probe(), false, time.Minute},
		{"rpc", "idle", probe(), true, 90 * time.Second},
		{"web", "header", halfHeader, true, 5 * time.Second},
		{"web", "body", callHeader(100), true, 10 * time.Second},
		{"web", "answer", get("/"), false, 30 * time.Second},
		{"web", "event stream", get("/api/v1/events"), false, 10 * time.Second},
		{"web", "idle", get("/"), true, time.Minute},
		{"metrics", "header", halfHeader, true, 10 * time.Second},
		{"metrics", "body", callHeader(100), true, 10 * time.Second},
		{"metrics", "answer", get("/"), false, 30 * time.Second},
		{"metrics", "idle", get("/"), true, 2 * time.Minute},
	} {
		onPort(t, c.server, c.name, func(t *testing.T, p *port) {
			conn := p.dial(t, "caller")
			_, err := io.WriteString(conn, c.sends)
			check(t, err)
			if c.reads {
				go func() { _, _ = io.Copy(io.Discard, conn) }()
			}
			<-time.After(c.after - time.Second)
			p.wantOpen(t, "a second before the timeout", 1)
			<-time.After(2 * time.Second)
			p.wantOpen(t, "a second after the timeout", 0)
		})
	}
}

func TestHeadersAreBounded(t *testing.T) {
	for server, limit := range map[string]int{"rpc": 64 << 10, "web": 32 << 10, "metrics": 64 << 10} {
		onPort(t, server, "port", func(t *testing.T, p *port) {
			for size, refused := range map[int]bool{limit - 100: false, limit + 10_000: true} {
				got := exchange(p.dial(t, "caller"), get("/", "X: "+strings.Repeat("x", size)))
				if strings.HasPrefix(got, "431 ") != refused {
					t.Errorf("a header of %d bytes: %.100q, want refused: %t", size, got, refused)
				}
			}
		})
	}
}

// No time passes, so no timeout can close a connection.
func TestViewersAndScrapersAreBounded(t *testing.T) {
	for server, limit := range map[string]int{"web": 256, "metrics": 64} {
		onPort(t, server, "port", func(t *testing.T, p *port) {
			for range limit {
				p.dial(t, "caller")
			}
			p.wantOpen(t, "one address", limit*3/4)
			for i := range limit {
				p.dial(t, fmt.Sprint("caller", i))
			}
			p.wantOpen(t, "many addresses", limit)
			contains(t, "one more caller", exchange(p.dial(t, "late"), get("/none")), "404 Not Found")
		})
	}
}

func TestAStuckProcessIsUnhealthy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for path, want := range map[string]int{"/healthz": 503, "/metrics": 500} {
			answer, began := httptest.NewRecorder(), time.Now()
			stuckMetrics().ServeHTTP(answer, httptest.NewRequest(http.MethodGet, path, nil))
			if took := time.Since(began); answer.Code != want || took != 5*time.Second {
				t.Errorf("%s: %d after %v, want %d after 5s", path, answer.Code, took, want)
			}
		}
	})
}
