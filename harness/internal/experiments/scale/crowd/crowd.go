// Package crowd runs many nodes in one process. Each has its own port and its own XML-RPC client. The command is
// gossip-crowd, which harness/internal/experiments/scale controls.
package crowd

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/process"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

// Summary describes all running nodes together.
type Summary struct {
	Running int   `json:"running"`
	Known   int   `json:"known"`  // others known to the node that knows fewest
	Awaits  int   `json:"awaits"` // nodes that are not settled
	Sent    int64 `json:"sent"`   // bytes of gossip that the running nodes have sent
}

// Plus returns the summary of both crowds together.
func (s Summary) Plus(o Summary) Summary {
	if s.Running > 0 && (o.Running == 0 || s.Known < o.Known) {
		o.Known = s.Known
	}
	return Summary{s.Running + o.Running, o.Known, s.Awaits + o.Awaits, s.Sent + o.Sent}
}

// runningNode is a node from its start to its end.
type runningNode struct {
	agent *agent.Agent
	stop  context.CancelFunc
	ended chan error
}

// nodesByPort has the running nodes, by port.
type nodesByPort struct {
	host  string         // IP address that all nodes listen on
	node  process.Config // settings that all nodes have in common
	lives map[int]*runningNode
	begun uint64 // lives so far; each has its own random seed
}

// errOrder is wrapped by the error for an unknown order.
var errOrder = errors.New("want start PORT SEED, kill PORT..., or look")

// Serve carries out the orders in the lines of in, and answers each with a line of JSON on out:
//
//	start PORT SEED   starts the node at PORT, which shakes hands with the node at SEED
//	kill PORT...      ends nodes at the same instant; later calls to them are refused
//	look              answers with a [Summary]
//
// It returns when in ends, or at an order that cannot be carried out. All nodes have ended by then.
// The nodes listen on the IP address host. node has their settings, except for Self and Seed.
func Serve(ctx context.Context, host string, node process.Config, in io.Reader, out io.Writer) (err error) {
	c := nodesByPort{host: host, node: node, lives: map[int]*runningNode{}}
	defer func() { err = errors.Join(err, c.kill(slices.Collect(maps.Keys(c.lives)))) }()
	answers := json.NewEncoder(out)
	lines := bufio.NewScanner(in)
	for lines.Scan() {
		answer, err := c.do(ctx, strings.Fields(lines.Text()))
		if err != nil {
			return fmt.Errorf("%s: %w", lines.Text(), err)
		}
		if err := answers.Encode(answer); err != nil {
			return err
		}
	}
	return lines.Err()
}

func (c *nodesByPort) do(ctx context.Context, words []string) (Summary, error) {
	switch {
	case len(words) == 3 && words[0] == "start":
		ports, err := portsOf(words[1:2])
		if err != nil {
			return Summary{}, err
		}
		seed, err := gossip.ParseAddress(words[2])
		if err != nil {
			return Summary{}, err
		}
		return Summary{}, c.start(ctx, ports[0], seed)
	case len(words) > 1 && words[0] == "kill":
		ports, err := portsOf(words[1:])
		if err != nil {
			return Summary{}, err
		}
		return Summary{}, c.kill(ports)
	case len(words) == 1 && words[0] == "look":
		return c.look(ctx)
	}
	return Summary{}, errOrder
}

func portsOf(words []string) (ports []int, err error) {
	for _, word := range words {
		port, err := strconv.Atoi(word)
		if err != nil || port < 1 || port > 65535 {
			return nil, fmt.Errorf("%q: want a port, 1 to 65535", word)
		}
		ports = append(ports, port)
	}
	return ports, nil
}

func (c *nodesByPort) start(ctx context.Context, port int, seed gossip.Address) error {
	if c.lives[port] != nil {
		return errors.New("it runs already")
	}
	node := c.node
	node.Self, node.Seed, node.Random = Address(c.host, port), seed, node.Random+c.begun
	a, err := agent.New(agent.Config{
		Config: node, Server: xmlrpc.DefaultServerOptions(), Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return err
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", string(node.Self))
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	n := &runningNode{agent: a, stop: stop, ended: make(chan error, 1)}
	c.lives[port] = n
	c.begun++
	go func() { n.ended <- a.Run(ctx, l) }()
	return nil
}

// Address returns the address of the node at a port.
func Address(host string, port int) gossip.Address {
	return gossip.Address(net.JoinHostPort(host, strconv.Itoa(port)))
}

func (c *nodesByPort) kill(ports []int) (err error) {
	for _, port := range ports {
		if c.lives[port] == nil {
			return fmt.Errorf("nothing runs at %d", port)
		}
	}
	for _, port := range ports {
		c.lives[port].stop()
	}
	for _, port := range ports {
		err = errors.Join(err, <-c.lives[port].ended)
		delete(c.lives, port)
	}
	return err
}

// look asks all nodes at the same time, because each takes a while to answer on a busy machine.
func (c *nodesByPort) look(ctx context.Context) (Summary, error) {
	var mu sync.Mutex
	var all Summary
	asked, ctx := errgroup.WithContext(ctx)
	for port, n := range c.lives {
		select {
		case err := <-n.ended:
			delete(c.lives, port)
			return Summary{}, errors.Join(fmt.Errorf("%d has ended by itself: %w", port, err), asked.Wait())
		default:
		}
		asked.Go(func() error {
			v, err := n.agent.Vitals(ctx)
			if err != nil {
				return err
			}
			awaits, err := n.agent.Awaits(ctx)
			if err != nil {
				return err
			}
			one := Summary{Running: 1, Known: v.Known, Sent: v.Sent}
			if awaits != "" {
				one.Awaits = 1
			}
			mu.Lock()
			defer mu.Unlock()
			all = all.Plus(one)
			return nil
		})
	}
	err := asked.Wait()
	return all, err
}
