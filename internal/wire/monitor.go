package wire

import (
	"context"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// Monitor is a client for a monitor. It is safe for concurrent use.
type Monitor struct {
	Client   *xmlrpc.Client
	HostPort string
}

// Register registers a with the monitor. If a is known already, a new incarnation of it begins.
func (m Monitor) Register(ctx context.Context, a gossip.Address) error {
	_, err := m.Client.Call(ctx, m.HostPort, setMapping, xmlrpc.StringValue(string(a)))
	return err
}

// Heartbeat reports that a is alive.
func (m Monitor) Heartbeat(ctx context.Context, a gossip.Address) error {
	return tell(ctx, m.Client, gossip.Address(m.HostPort), machine.Heartbeat{Node: a})
}

// UpdateSuspects reports a's fault vector. An original monitor answers with a fault if it does not
// know an address in the vector.
func (m Monitor) UpdateSuspects(ctx context.Context, a gossip.Address, v gossip.FaultVector, generation int32) error {
	return tell(ctx, m.Client, gossip.Address(m.HostPort), machine.Suspects{Node: a, Vector: v, Generation: generation})
}

// SuspectMatrix returns the monitor's suspect matrix. It has a row for each observer and a column
// for each observed node, both in join order; 1 means suspected. It is nil if no node has joined.
func (m Monitor) SuspectMatrix(ctx context.Context) ([][]int, error) {
	return ask(ctx, m.Client, m.HostPort, getSuspectMatrix, "matrix", reader.matrix)
}

func (r reader) matrix() [][]int {
	r.Array()
	matrix, row := [][]int{}, []int{}
	for r.InArray() {
		row = r.cells(len(row))
		matrix = append(matrix, row)
	}
	if len(matrix) == 1 && len(matrix[0]) == 0 {
		return nil // the original's empty matrix: [[]]
	}
	return matrix
}

// FaultVector returns the monitor's verdict on each node in join order; 1 means failed.
func (m Monitor) FaultVector(ctx context.Context) ([]int, error) {
	return ask(ctx, m.Client, m.HostPort, getFaultVector, "vector", func(r reader) []int { return r.cells(0) })
}

// AliveDead returns the live and the failed nodes by the monitor's verdict, both in join order.
func (m Monitor) AliveDead(ctx context.Context) (live, dead []gossip.Address, err error) {
	n, err := ask(ctx, m.Client, m.HostPort, showAliveDeadNode, "nodes", reader.nodes)
	return n.live, n.dead, err
}

func (r reader) nodes() (n nodes) {
	r.Struct()
	n.live = r.member(liveNodes, reader.addresses)
	n.dead = r.member(deadNodes, reader.addresses)
	r.EndStruct()
	return n
}

// Results returns the text of results.txt as the monitor sends it, with <br> for each newline. An
// original monitor answers with a fault if the file does not exist yet.
func (m Monitor) Results(ctx context.Context) (string, error) {
	return ask(ctx, m.Client, m.HostPort, readFile, "results", reader.text)
}

// Mapping returns each node's index in the join order.
func (m Monitor) Mapping(ctx context.Context) (map[gossip.Address]int, error) {
	return ask(xmlrpc.WithAgent(ctx, agentWithIPv6), m.Client, m.HostPort, getMapping, "mapping", reader.mapping)
}

func (r reader) mapping() map[gossip.Address]int {
	r.Struct()
	mapping := map[gossip.Address]int{}
	for a, more := r.entry(0); more; a, more = r.entry(len(mapping)) {
		mapping[a] = int(r.Int())
		r.EndMember()
	}
	return mapping
}
