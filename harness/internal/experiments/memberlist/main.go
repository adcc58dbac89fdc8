// Command memberlist runs nodes of hashicorp/memberlist with the LAN defaults in one process, so that they can be
// measured. harness/internal/experiments/scale/library_programs.go describes its input and output. The command is a module of its
// own, so that the main module does not depend on memberlist.
package main

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/go-metrics"
	"github.com/hashicorp/memberlist"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "memberlist:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	nodes, err := strconv.Atoi(strings.Join(args, " "))
	if err != nil || nodes < 3 {
		return fmt.Errorf("%q: want a number of nodes, 3 or more", strings.Join(args, " "))
	}
	sink := metrics.NewInmemSink(time.Hour, 24*time.Hour)
	options := metrics.DefaultConfig("")
	options.EnableHostname, options.EnableRuntimeMetrics = false, false
	if _, err := metrics.NewGlobal(options, sink); err != nil {
		return err
	}
	all, err := start(nodes)
	if err != nil {
		return err
	}
	orders := bufio.NewScanner(os.Stdin)
	for orders.Scan() {
		victim, kill := strings.CutPrefix(orders.Text(), "kill ")
		if !kill {
			fmt.Println("sent", int64(payload(sink)))
			continue
		}
		at := slices.IndexFunc(all, func(m *memberlist.Memberlist) bool { return m.LocalNode().Name == victim })
		if at < 0 {
			return fmt.Errorf("kill %q: no such member", victim)
		}
		if err := all[at].Shutdown(); err != nil {
			return err
		}
	}
	return orders.Err()
}

// eventPrinter prints the events of the node with this name.
type eventPrinter string

func (o eventPrinter) NotifyJoin(n *memberlist.Node)  { fmt.Println("known", n.Name, o) }
func (o eventPrinter) NotifyLeave(n *memberlist.Node) { fmt.Println("failed", n.Name, o) }
func (eventPrinter) NotifyUpdate(*memberlist.Node)    {}

// start starts the nodes. All of them join through the first one. They end with the process.
func start(nodes int) (all []*memberlist.Memberlist, err error) {
	for at := range nodes {
		options := memberlist.DefaultLANConfig()
		options.Name = fmt.Sprintf("node%d", at)
		options.BindAddr, options.BindPort, options.AdvertisePort = "127.0.0.1", 0, 0
		options.Logger = log.New(io.Discard, "", 0)
		options.Events = eventPrinter(options.Name)
		m, err := memberlist.Create(options)
		if err != nil {
			return nil, err
		}
		if at > 0 {
			if _, err := m.Join([]string{all[0].LocalNode().Address()}); err != nil {
				return nil, err
			}
		}
		all = append(all, m)
	}
	return all, nil
}

// payload returns the number of bytes that all nodes have sent.
func payload(sink *metrics.InmemSink) float64 {
	sum := 0.0
	for _, interval := range sink.Data() {
		interval.RLock()
		for name, counter := range interval.Counters {
			if strings.Contains(name, "memberlist.udp.sent") || strings.Contains(name, "memberlist.tcp.sent") {
				sum += counter.Sum
			}
		}
		interval.RUnlock()
	}
	return sum
}
