package service

import (
	"context"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/host"
	"gossiprpc/internal/wire"
	"gossiprpc/monitor/core"
)

var _ wire.StatusHandler = (*Service)(nil)

// Vitals returns the monitor's key figures, read between two of its steps.
func (s *Service) Vitals(ctx context.Context) (core.Vitals, error) {
	return host.Look(ctx, s.host, s.core.Vitals)
}

// Status returns the monitor's present state for the web page.
func (s *Service) Status(ctx context.Context) (wire.Status, error) {
	type seen struct {
		core.Snapshot
		matrix []gossip.Bits
		bytes  int64
	}
	snapshot, err := host.Look(ctx, s.host, func(now time.Time) seen {
		return seen{s.core.Snapshot(now), s.core.Matrix(), s.core.State().Totals().Bytes}
	})
	if err != nil {
		return wire.Status{}, err
	}
	out := wire.Status{
		Matrix: snapshot.matrix, Deaf: snapshot.Deaf, Unwritten: snapshot.Unwritten,
		Protocol: snapshot.Protocol, Heartbeat: snapshot.Timing.Heartbeat, Gossip: snapshot.Timing.Gossip,
		Fail: snapshot.Timing.Fail, Bound: snapshot.Bound, Bytes: snapshot.bytes,
	}
	for _, n := range snapshot.Nodes {
		age := time.Duration(-1)
		if !n.HeartbeatAt.IsZero() {
			age = n.HeartbeatAge
		}
		out.Nodes = append(out.Nodes, wire.NodeStatus{
			Address: n.Address, Failed: n.Failed, Eligible: n.Eligible, HeartbeatAge: age,
			Incarnation: int(n.Incarnation), Suspecting: n.Suspecting, Observers: n.Observers,
			Missing: n.Missing, Trouble: n.Trouble,
		})
	}
	for _, e := range snapshot.Events {
		out.Events = append(out.Events, e.At.Format("15:04:05.000  ")+e.Text)
	}
	if c := snapshot.Case; c != nil {
		out.Running, out.For, out.Waiting = c.Case.Title(), snapshot.Now.Sub(c.Began), c.Waiting
	}
	return out, nil
}
