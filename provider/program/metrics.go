package program

import (
	"context"
	"time"

	"gossiprpc/internal/host"
	"gossiprpc/internal/metrics"
	"gossiprpc/provider/registry"
)

var (
	infoKind    = metrics.Gauge("gossip_provider_info", "Always 1. The label has the cluster's protocol.", "protocol")
	membersKind = metrics.Gauge("gossip_provider_members", "Number of nodes that have joined.")
)

func newMetrics(h *host.Host, p *registry.Provider, protocol string) *metrics.Metrics {
	look := func(ctx context.Context) (int, error) {
		return h.Look(ctx, func(time.Time) int { return p.Len() })
	}
	return metrics.New("provider", look, func(members int, yield func(metrics.Sample)) {
		yield(infoKind.Of(1, protocol))
		yield(membersKind.Of(float64(members)))
	})
}
