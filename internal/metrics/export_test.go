package metrics

import "github.com/prometheus/client_golang/prometheus"

// Gatherer returns the source of all metrics.
func (m *Metrics) Gatherer() prometheus.Gatherer { return m.registry }
