package cluster

import (
	"cmp"
	"context"
	"net"
	"strconv"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/place"
)

// A Ground creates and removes the infrastructure of a run: a folder, containers and a network, pods and a namespace,
// or connections to other computers.
type Ground interface {
	// Seat returns a seat for each role. It is called for all processes of a new cluster, then for each node that
	// is added, and again for a process whose place is lost.
	Seat(ctx context.Context, roles ...Role) ([]Seat, error)
	// Close removes all places. It also works after Seat has failed.
	Close() error
}

// A Network is a Ground that can inject network faults. [harness.Can] says which ones its backend supports.
type Network interface {
	// Disturb replaces the faults of the network.
	Disturb(ctx context.Context, f Faults) error
}

// Relayed is a Ground in which something else listens in place of the processes.
type Relayed interface {
	// SetEnded is called when a process has been ended, and before it starts.
	SetEnded(name string, ended bool) error
}

// Wired is a Ground in which each node has a network interface of its own.
type Wired interface {
	// Sent returns the bytes that these interfaces have sent, with all headers.
	Sent(ctx context.Context) (int64, error)
}

// Role describes a process that needs a seat.
type Role struct {
	Name string // in scripts
	Node int    // number of a node, from 1; 0 for the monitor and the provider
	Kind Kind
}

// Program returns the name of this project's program for the role.
func (r Role) Program() string {
	if r.Node > 0 {
		return "gossipnode"
	}
	return r.Name
}

// UsualPort returns the default port of the role's program. Processes that share a host need other ports.
func (r Role) UsualPort() int {
	return cmp.Or(map[string]int{harness.Monitor: 8000, harness.Provider: 9000}[r.Name], 5000)
}

// Kind says who wrote a process's program.
type Kind int

// The kinds of programs.
const (
	Ours       Kind = iota
	Alike           // takes our flags and logs that it listens, but keeps no record
	Original        // takes no flags, and runs in the working directory of its image
	Own             // a node that the user wrote
	Member          // a member of hashicorp/memberlist; its host must be an IP address
	Contestant      // a member of another system; its host must be an IP address
)

// Seat says where a process runs.
type Seat struct {
	Place   place.Place
	Host    string // with Port, the process's address in the cluster
	Port    int
	Near    string   // host name for connections from inside the place
	Machine string   // name of the computer; "": the ground has only one
	Command []string // the role's program with its first arguments; for [Own], the shell if it is not sh
	Flags   []string // additional flags
	Metrics string   // HOST:PORT at which the process serves metrics; "": nowhere
}

func (s Seat) hostport() string { return net.JoinHostPort(s.Host, strconv.Itoa(s.Port)) }

func (s Seat) dial(ctx context.Context) (net.Conn, error) {
	return s.Place.Dial(ctx, net.JoinHostPort(s.Near, strconv.Itoa(s.Port)))
}

// proxiedPlace is a place whose Dial goes through a proxy, which accepts connections before the process listens.
type proxiedPlace interface {
	DialDirectly(ctx context.Context, hostport string) (net.Conn, error)
}

// probe is like dial, but bypasses the place's proxy, which would accept a connection before the process listens.
func (s Seat) probe(ctx context.Context) (net.Conn, error) {
	if f, ok := s.Place.(proxiedPlace); ok {
		return f.DialDirectly(ctx, net.JoinHostPort(s.Near, strconv.Itoa(s.Port)))
	}
	return s.dial(ctx)
}
