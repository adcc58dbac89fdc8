package service

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/regularfile"
	"gossiprpc/internal/textfile"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/monitor/core"
)

var (
	_ wire.MonitorHandler = (*Service)(nil)
	_ wire.StatusHandler  = (*Service)(nil)
	_ wire.RevisionSource = (*Service)(nil)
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
	now, err := s.host.Look(ctx, func(time.Time) seen {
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
	return s.host.Look(ctx, func(time.Time) uint64 { return s.core.State().Revision() })
}

// FaultVector returns the verdicts in join order, 1 for failed.
func (s *Service) FaultVector(ctx context.Context) ([]int, error) {
	return s.host.Look(ctx, func(time.Time) []int { return bits(s.core.Verdicts()) })
}

// AliveDead returns the nodes by verdict, each list in join order.
func (s *Service) AliveDead(ctx context.Context) (live, dead []gossip.Address, err error) {
	type nodes struct{ live, dead []gossip.Address }
	n, err := s.host.Look(ctx, func(time.Time) (n nodes) {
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

// Vitals returns the monitor's key figures, read between two of its steps.
func (s *Service) Vitals(ctx context.Context) (core.Vitals, error) {
	return s.host.Look(ctx, s.core.Vitals)
}

// Status returns the monitor's present state for the web page.
func (s *Service) Status(ctx context.Context) (wire.Status, error) {
	type seen struct {
		core.Snapshot
		matrix  []gossip.Bits
		bytes   int64
		returns []gossip.Return
	}
	snapshot, err := s.host.Look(ctx, func(now time.Time) seen {
		return seen{s.core.Snapshot(now), s.core.Matrix(), s.core.State().Totals().Bytes, s.core.Returns()}
	})
	if err != nil {
		return wire.Status{}, err
	}
	out := wire.Status{
		Matrix: snapshot.matrix, Deaf: snapshot.Deaf, Unwritten: snapshot.Unwritten,
		Protocol: snapshot.Protocol, Heartbeat: snapshot.Timing.Heartbeat, Gossip: snapshot.Timing.Gossip,
		Fail: snapshot.Timing.Fail, Bound: snapshot.Bound, Bytes: snapshot.bytes, Returns: snapshot.returns,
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

// maxResults is how much of results.txt is sent at most, in bytes.
const maxResults = 1 << 20

// Results returns the content of results.txt, or only its last lines if it is very long. While
// there is no file, it returns the fault that a Python server answers. Other errors are faults too.
func (s *Service) Results(context.Context) (string, error) {
	text, err := s.readResults()
	if errors.Is(err, fs.ErrNotExist) {
		return "", &xmlrpc.Fault{Code: 1, Text: fmt.Sprintf(
			"<class 'FileNotFoundError'>:[Errno 2] No such file or directory: '%s'", filepath.Base(s.results))}
	}
	if err != nil {
		return "", xmlrpc.AsFault(fmt.Errorf("read results: %w", err))
	}
	return text, nil
}

func (s *Service) readResults() (string, error) {
	f, err := regularfile.Open(s.results)
	if err != nil {
		return "", err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return "", err
	}
	from := max(0, info.Size()-maxResults)
	text, err := io.ReadAll(io.NewSectionReader(f, from, maxResults))
	if err != nil || from == 0 {
		return string(textfile.DecodeAppended(text)), err
	}
	_, lines, _ := strings.Cut(string(text), "\n")
	left := info.Size() - int64(len(lines))
	return fmt.Sprintf("(the first %d bytes of the file are left out)\n%s", left, lines), nil
}
