// Command ourmembers runs members of package gossipnode/member in one process, so that they can be measured beside
// those of hashicorp/memberlist. harness/internal/experiments/scale/library_programs.go describes its input and output.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"gossiprpc/gossipnode/member"
)

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "ourmembers:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	nodes, err := strconv.Atoi(strings.Join(args, " "))
	if err != nil || nodes < 3 {
		return fmt.Errorf("%q: want a number of nodes, 3 or more", strings.Join(args, " "))
	}
	var sent traffic
	all, err := start(ctx, nodes, &sent)
	if err != nil {
		return err
	}
	orders := bufio.NewScanner(os.Stdin)
	for orders.Scan() {
		victim, kill := strings.CutPrefix(orders.Text(), "kill ")
		if !kill {
			fmt.Println("sent", sent.Load())
			continue
		}
		at := slices.IndexFunc(all, func(m *member.Cluster) bool { return m.Name() == victim })
		if at < 0 {
			return fmt.Errorf("kill %q: no such member", victim)
		}
		if err := all[at].Close(); err != nil {
			return err
		}
	}
	return orders.Err()
}

// start starts the members. All others join through the first one, at the same time. They end with the
// process.
func start(ctx context.Context, nodes int, sent *traffic) ([]*member.Cluster, error) {
	all := make([]*member.Cluster, nodes)
	join := func(at int, seeds ...string) error {
		l, err := sent.listen(ctx)
		if err != nil {
			return err
		}
		all[at], err = member.Join(ctx, member.Config{
			Listener: l, Dial: sent.dial, Logger: slog.New(slog.DiscardHandler), Seeds: seeds,
		})
		if err != nil {
			return err
		}
		go report(all[at])
		return nil
	}
	if err := join(0); err != nil {
		return nil, err
	}
	var others errgroup.Group
	for at := 1; at < nodes; at++ {
		others.Go(func() error { return join(at, all[0].Name()) })
	}
	return all, others.Wait()
}

// report prints the events of a member.
func report(c *member.Cluster) {
	for e := range c.Events() {
		if e.State == member.Failed {
			fmt.Println("failed", e.Name, c.Name())
		} else {
			fmt.Println("known", e.Name, c.Name())
		}
	}
}

// traffic counts the bytes that all members send.
type traffic struct{ atomic.Int64 }

func (t *traffic) listen(ctx context.Context) (net.Listener, error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	return listener{l, t}, err
}

func (t *traffic) dial(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &conn{c, t}, nil
}

type listener struct {
	net.Listener
	sent *traffic
}

func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &conn{c, l.sent}, nil
}

type conn struct {
	net.Conn
	sent *traffic
}

func (c *conn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.sent.Add(int64(n))
	return n, err
}
