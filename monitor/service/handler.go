package service

import (
	"context"
	"fmt"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/host"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

var (
	_ wire.MonitorHandler = (*Service)(nil)
	_ wire.Revised        = (*Service)(nil)
)

// Call passes a node's report to the monitor.
func (s *Service) Call(ctx context.Context, r machine.Request) (machine.Answer, error) {
	return s.host.Call(ctx, r)
}

// Mapping returns each node's place in the join order, which is also the order of rows and columns.
func (s *Service) Mapping(ctx context.Context) (map[gossip.Address]int, error) {
	answer, err := s.host.Call(ctx, machine.Mapping{})
	if err != nil {
		return nil, err
	}
	mapping := make(map[gossip.Address]int, len(answer.Addresses))
	for i, a := range answer.Addresses {
		mapping[a] = i
	}
	return mapping, nil
}

// SuspectMatrix returns a row for each observer, with 1 for each node that it suspects. It returns
// an error if the matrix is too large to send.
func (s *Service) SuspectMatrix(ctx context.Context) ([][]int, error) {
	type seen struct {
		nodes int
		rows  []gossip.Bits
	}
	now, err := host.Look(ctx, s.host, func(time.Time) seen {
		v := seen{nodes: s.core.State().Len()}
		if v.nodes <= wire.MaxMatrix {
			v.rows = s.core.Matrix()
		}
		return v
	})
	if err != nil {
		return nil, err
	}
	if now.nodes > wire.MaxMatrix {
		return nil, xmlrpc.AsFault(fmt.Errorf(
			"the suspect matrix of %d nodes is too large to send, want at most %d nodes; getStatus reports on each node",
			now.nodes, wire.MaxMatrix))
	}
	matrix := make([][]int, len(now.rows))
	for i, row := range now.rows {
		matrix[i] = row.Cells(now.nodes)
	}
	return matrix, nil
}

// Revision returns a number that rises whenever the nodes, the matrix or a verdict changes.
func (s *Service) Revision(ctx context.Context) (uint64, error) {
	return host.Look(ctx, s.host, func(time.Time) uint64 { return s.core.State().Revision() })
}

// FaultVector returns the verdicts in join order, 1 for failed.
func (s *Service) FaultVector(ctx context.Context) ([]int, error) {
	return host.Look(ctx, s.host, func(time.Time) []int { return bits(s.core.Verdicts()) })
}

// AliveDead returns the nodes by verdict, each list in join order.
func (s *Service) AliveDead(ctx context.Context) (live, dead []gossip.Address, err error) {
	type nodes struct{ live, dead []gossip.Address }
	n, err := host.Look(ctx, s.host, func(time.Time) (n nodes) {
		n.live, n.dead = s.core.AliveDead()
		return n
	})
	return n.live, n.dead, err
}

func bits(flags []bool) []int {
	out := make([]int, len(flags))
	for i, set := range flags {
		if set {
			out[i] = 1
		}
	}
	return out
}
