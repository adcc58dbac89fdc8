package metrics_test

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"go.uber.org/goleak"

	"gossiprpc/internal/metrics"
	"gossiprpc/internal/testhttp"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	beats = metrics.Counter("gossip_test_beats_total", "Beats.")
	peers = metrics.Gauge("gossip_test_peers", "Peers.", "state")
)

func sampled(err error) *metrics.Metrics {
	look := func(context.Context) (float64, error) { return 7, err }
	return metrics.New("test", look, func(v float64, yield func(metrics.Sample)) {
		yield(beats.Of(v))
		yield(peers.Of(3, "alive"))
	})
}

func get(m *metrics.Metrics, path string) *httptest.ResponseRecorder {
	answer := httptest.NewRecorder()
	m.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, path, http.NoBody))
	return answer
}

func TestASnapshotIsTold(t *testing.T) {
	m := sampled(nil)
	want := `# HELP gossip_test_beats_total Beats.
# TYPE gossip_test_beats_total counter
gossip_test_beats_total 7
# HELP gossip_test_peers Peers.
# TYPE gossip_test_peers gauge
gossip_test_peers{state="alive"} 3
`
	names := []string{"gossip_test_beats_total", "gossip_test_peers"}
	if err := testutil.GatherAndCompare(m.Gatherer(), strings.NewReader(want), names...); err != nil {
		t.Error(err)
	}
	if problems, err := testutil.GatherAndLint(m.Gatherer(), append(names, "gossip_build_info")...); err != nil || len(problems) > 0 {
		t.Errorf("%v, %v", problems, err)
	}
	if a := get(m, "/healthz"); a.Code != http.StatusOK || a.Body.String() != "ok\n" {
		t.Errorf("/healthz: %d %q", a.Code, a.Body)
	}
	if a := get(m, "/metrics"); a.Code != http.StatusOK || !strings.Contains(a.Body.String(), "\n"+`gossip_test_peers{state="alive"} 3`) {
		t.Errorf("/metrics: %d %q", a.Code, a.Body)
	}
}

// TestAProcessThatDoesNotAnswer checks that a process without a snapshot is reported as unhealthy
// and shows no metrics.
func TestAProcessThatDoesNotAnswer(t *testing.T) {
	m := sampled(errors.New("the process has ended"))
	if a := get(m, "/healthz"); a.Code != http.StatusServiceUnavailable || !strings.Contains(a.Body.String(), "has ended") {
		t.Errorf("/healthz: %d %q", a.Code, a.Body)
	}
	if a := get(m, "/metrics"); a.Code != http.StatusInternalServerError || !strings.Contains(a.Body.String(), "has ended") {
		t.Errorf("/metrics: %d %q", a.Code, a.Body)
	}
}

func TestCallsAreMeasured(t *testing.T) {
	m := sampled(nil)
	failed := errors.New("no")
	methods := m.Measure(xmlrpc.Methods{
		"good": xmlrpc.Func(func(context.Context, []xmlrpc.Value) (xmlrpc.Value, error) { return xmlrpc.Value{}, nil }),
		"bad":  xmlrpc.Func(func(context.Context, []xmlrpc.Value) (xmlrpc.Value, error) { return xmlrpc.Value{}, failed }),
	})
	for name, want := range map[string]error{"good": nil, "bad": failed} {
		for range 2 {
			if _, err := methods[name].Call(t.Context(), nil); !errors.Is(err, want) {
				t.Errorf("%s: %v, want %v", name, err, want)
			}
		}
	}
	text := get(m, "/metrics").Body.String()
	for _, want := range []string{
		`gossip_rpc_faults_total{method="bad"} 2`, `gossip_rpc_faults_total{method="good"} 0`,
		`gossip_rpc_duration_seconds_count{method="good"} 2`, `gossip_rpc_duration_seconds_count{method="bad"} 2`,
	} {
		if !strings.Contains(text, "\n"+want+"\n") {
			t.Errorf("no %s in\n%s", want, text)
		}
	}
	var none *metrics.Metrics
	if _, err := none.Measure(xmlrpc.Methods{"bad": methods["bad"]})["bad"].Call(t.Context(), nil); !errors.Is(err, failed) {
		t.Errorf("without metrics: %v", err)
	}
}

func TestServingEnds(t *testing.T) {
	l := xmlrpctest.Listen(t)
	ctx, cancel := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() { served <- sampled(nil).Serve(ctx, l, slog.New(slog.DiscardHandler)) }()
	request := testhttp.Request(t, t.Context(), http.MethodGet, "http://"+l.Addr().String()+"/healthz", http.NoBody)
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	answer, err := client.Do(request)
	if err != nil || answer.StatusCode != http.StatusOK {
		t.Fatalf("%v, %v", answer, err)
	}
	_ = answer.Body.Close()
	cancel()
	if err := <-served; err != nil {
		t.Error(err)
	}
}
