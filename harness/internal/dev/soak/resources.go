package soak

import (
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"gossiprpc/harness/internal/backend/local"
)

// The names of the metrics that are read.
const (
	goroutinesName  = "go_goroutines"
	collectionsName = "go_gc_duration_seconds"
	// heapGoalName is the heap size at which the next garbage collection begins. It is
	// twice the live memory after the last collection, but at least 4 MiB. No other
	// memory metric is independent of the current amount of garbage.
	heapGoalName = "go_memstats_next_gc_bytes"
)

// metricValues holds the metrics of a process by name. For a summary, it holds the count.
type metricValues map[string]float64

// scrape reads the metrics page of a process.
func scrape(ctx context.Context, hostport string) (metricValues, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+hostport+"/metrics", http.NoBody)
	if err != nil {
		return nil, err
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(answer.Body, 1024))
		return nil, fmt.Errorf("%s: %s: %s", r.URL, answer.Status, text)
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(answer.Body)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.URL, err)
	}
	n := metricValues{}
	for name, f := range families {
		for _, m := range f.Metric {
			n[name] += m.GetGauge().GetValue() + m.GetCounter().GetValue() + float64(m.GetSummary().GetSampleCount())
		}
	}
	for _, name := range []string{goroutinesName, collectionsName, heapGoalName} {
		if _, told := n[name]; !told {
			return nil, fmt.Errorf("%s has no metric %s", r.URL, name)
		}
	}
	return n, nil
}

// measure reads one process's vitals.
func measure(ctx context.Context, of local.Processes, name string) (Vitals, error) {
	n, err := scrape(ctx, of.Numbers(name))
	if err != nil {
		return Vitals{}, err
	}
	v := Vitals{Goroutines: int(n[goroutinesName]), Memory: int64(n[heapGoalName]) / 2}
	v.Files, v.Connections, v.Peak, err = kernel(of.PID(name))
	if err != nil {
		return Vitals{}, fmt.Errorf("%s: %w", name, err)
	}
	return v, nil
}

// measureAll returns the vitals of all processes of a cluster at rest.
func measureAll(ctx context.Context, of local.Processes, names []string) (map[string]Vitals, error) {
	all := map[string]Vitals{}
	for _, name := range names {
		if err := collected(ctx, of, name); err != nil {
			return nil, fmt.Errorf("collect the garbage of %s: %w", name, err)
		}
		// Connections from scraping stay open for a while, so the smallest of several
		// measurements counts.
		least := Vitals{Goroutines: math.MaxInt, Files: math.MaxInt, Connections: math.MaxInt, Memory: math.MaxInt64}
		for range looks {
			v, err := measure(ctx, of, name)
			if err != nil {
				return nil, err
			}
			least = Vitals{
				min(least.Goroutines, v.Goroutines), min(least.Files, v.Files), min(least.Connections, v.Connections),
				min(least.Memory, v.Memory), max(least.Peak, v.Peak),
			}
			select {
			case <-ctx.Done():
				return nil, ctx.Err()
			case <-time.After(betweenLooks):
			}
		}
		all[name] = least
	}
	return all, nil
}

// Number of measurements of each process, and the time between them.
const (
	looks        = 5
	betweenLooks = 50 * time.Millisecond
)

// collected waits until a process has finished two more garbage collections. These free
// everything that was garbage when collected was called. Go forces a collection only every
// two minutes, but each scrape leaves some garbage and so brings the next collection closer.
func collected(ctx context.Context, of local.Processes, name string) error {
	ctx, cancel := context.WithTimeout(ctx, collectLimit)
	defer cancel()
	was, err := scrape(ctx, of.Numbers(name))
	for now := was; err == nil && now[collectionsName] < was[collectionsName]+2; {
		now, err = scrape(ctx, of.Numbers(name))
	}
	return err
}

// collectLimit is the time limit for two garbage collections.
const collectLimit = 2 * time.Minute
