// Package metrics serves a process's metrics for Prometheus at /metrics, its health at /healthz, and its readiness
// at /readyz.
//
// The values come from snapshots of the process, which are taken for each request, and from the
// calls that its server answers. Names and units follow Prometheus's conventions:
// gossip_<process>_<what>_<unit>. There are no series for pairs of nodes, because their number
// would grow with the square of the cluster's size.
package metrics

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"gossiprpc/internal/buildinfo"
	"gossiprpc/internal/conns"
	"gossiprpc/internal/xmlrpc"
)

// Metrics holds the metrics of a process. It is safe for concurrent use.
type Metrics struct {
	// Ready returns why the process is not ready, or nil. It must be set before Serve. By default, a process is ready
	// if it is healthy.
	Ready func(context.Context) error

	registry *prometheus.Registry
	look     source
}

// Sample is a value in a snapshot.
type Sample struct {
	Kind   *Kind
	Value  float64
	Labels []string // in the order of the Kind's labels
}

// Kind describes a metric: its name, help text, labels and type.
type Kind struct {
	desc  *prometheus.Desc
	value prometheus.ValueType
}

// Gauge returns a Kind for values that can rise and fall.
func Gauge(name, help string, labels ...string) *Kind {
	return &Kind{prometheus.NewDesc(name, help, labels, nil), prometheus.GaugeValue}
}

// Counter returns a Kind for values that only rise while the process runs. Its name ends in _total.
func Counter(name, help string, labels ...string) *Kind {
	return &Kind{prometheus.NewDesc(name, help, labels, nil), prometheus.CounterValue}
}

// Of returns a sample of this kind.
func (k *Kind) Of(value float64, labels ...string) Sample { return Sample{k, value, labels} }

// Bit returns 1 for true, and 0 for false.
func Bit(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// lookLimit is the timeout for a snapshot.
const lookLimit = 5 * time.Second

// New returns the metrics of the process with this name. look takes a snapshot of the process, and samples
// yields the snapshot's samples.
func New[V any](process string, look func(context.Context) (V, error), samples func(V, func(Sample))) *Metrics {
	m := &Metrics{registry: prometheus.NewRegistry()}
	m.look = func(ctx context.Context, yield func(Sample)) error {
		v, err := look(ctx)
		if err == nil {
			samples(v, yield)
		}
		return err
	}
	m.Ready = m.health
	about := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "gossip_build_info", Help: "Always 1. The labels have the name and the version of the process.",
		ConstLabels: prometheus.Labels{"process": process, "version": buildinfo.Version()},
	})
	about.Set(1)
	m.registry.MustRegister(
		about, m.look, collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	)
	return m
}

// Add adds the samples that look yields for each request.
func (m *Metrics) Add(look func(context.Context, func(Sample)) error) {
	m.registry.MustRegister(source(look))
}

// source is a prometheus.Collector for the samples that it yields. Its error means that there is no snapshot.
type source func(context.Context, func(Sample)) error

// Describe describes nothing, so the registry takes samples of any kind.
func (source) Describe(chan<- *prometheus.Desc) {}

func (look source) Collect(out chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), lookLimit)
	defer cancel()
	err := look(ctx, func(sample Sample) {
		out <- prometheus.MustNewConstMetric(sample.Kind.desc, sample.Kind.value, sample.Value, sample.Labels...)
	})
	if err != nil {
		out <- prometheus.NewInvalidMetric(Gauge("gossip_snapshot", "").desc, fmt.Errorf("snapshot: %w", err))
	}
}

// ServeHTTP serves /metrics, /healthz and /readyz.
func (m *Metrics) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{}))
	mux.Handle("GET /healthz", probe(m.health))
	mux.Handle("GET /readyz", probe(m.Ready))
	mux.ServeHTTP(w, r)
}

// health returns an error unless the process gives a snapshot in time. A working process can give one between any two
// of its steps.
func (m *Metrics) health(ctx context.Context) error {
	if err := m.look(ctx, func(Sample) {}); err != nil {
		return fmt.Errorf("the process does not answer: %w", err)
	}
	return nil
}

// probe is a handler that answers 200 if its check succeeds, and otherwise 503 with the reason.
type probe func(context.Context) error

func (check probe) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), lookLimit)
	defer cancel()
	if err := check(ctx); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	fmt.Fprintln(w, "ok")
}

// maxScrapers limits the connections of the port, which needs no key, so that its callers cannot take all of the
// process's descriptors. No connection counts as busy, so slow callers cannot keep a health check out.
const maxScrapers = 64

// Serve accepts requests from l until ctx ends, and closes l.
func (m *Metrics) Serve(ctx context.Context, l net.Listener, log *slog.Logger) error {
	table := conns.New(conns.For(maxScrapers))
	server := &http.Server{
		Handler: m, ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second, IdleTimeout: 2 * time.Minute,
		MaxHeaderBytes: 64 << 10, ConnState: table.ConnState,
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
	defer server.Close()
	defer context.AfterFunc(ctx, func() { _ = server.Close() })() // does not wait for a running scrape
	if err := server.Serve(table.Limit(l)); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("metrics: %w", err)
	}
	return nil
}

// Measure returns methods that count the faults and measure the duration of their calls. It may be
// called only once. If m is nil, it returns the methods unchanged.
func (m *Metrics) Measure(methods xmlrpc.Methods) xmlrpc.Methods {
	if m == nil {
		return methods
	}
	seconds := prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name: "gossip_rpc_duration_seconds", Help: "Duration of calls to the server's methods, in seconds.",
		Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5},
	}, []string{"method"})
	faults := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "gossip_rpc_faults_total", Help: "Calls to the server's methods that were answered with a fault.",
	}, []string{"method"})
	m.registry.MustRegister(seconds, faults)
	measured := xmlrpc.Methods{}
	for name, method := range methods {
		took, failed := seconds.WithLabelValues(name), faults.WithLabelValues(name)
		measured[name] = method.Around(func(ctx context.Context, next xmlrpc.CallFunc) (xmlrpc.Value, error) {
			began := time.Now()
			v, err := next(ctx)
			took.Observe(time.Since(began).Seconds())
			if err != nil {
				failed.Inc()
			}
			return v, err
		})
	}
	return measured
}
