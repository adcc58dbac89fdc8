// Command contest is a member of a group of hashicorp/memberlist, for gossiprpc compare and for scenarios. It
// has the LAN defaults. Its log has the same lines about verdicts as a node with --agree.
// It is in a module of its own, so that the main module does not depend on memberlist.
//
// Each line of its standard input is JSON. It says which faults the network has from now on, and whom the
// member joins: {"loss":0.05,"to":["127.0.0.1:7001"],"from":[],"join":["127.0.0.1:7002"]}. The member ends
// when its input ends.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net/netip"
	"os"
	"os/signal"
	"time"

	"github.com/hashicorp/memberlist"
)

func main() {
	end := make(chan os.Signal, 1)
	signal.Notify(end, os.Interrupt)
	if err := run(os.Args[1:], os.Stdin, os.Stderr, end); err != nil {
		fmt.Fprintln(os.Stderr, "memberlist:", err)
		os.Exit(1)
	}
}

// eventLogger logs what the member learns about others.
type eventLogger struct{ *slog.Logger }

func (o eventLogger) NotifyJoin(n *memberlist.Node)  { o.verdict("returned", n.Name+" has returned") }
func (o eventLogger) NotifyLeave(n *memberlist.Node) { o.verdict("failed", n.Name+" has failed") }
func (eventLogger) NotifyUpdate(*memberlist.Node)    {}

func (o eventLogger) verdict(kind, text string) { o.Info("verdict", "kind", kind, "text", text) }

// faultCommand is a line of the input.
type faultCommand struct {
	linkFaults
	Join []string `json:"join"`
}

// run is a member until its input ends, or until end.
func run(args []string, in io.Reader, out io.Writer, end <-chan os.Signal) error {
	if len(args) != 2 {
		return fmt.Errorf("want the member's address and the time between two pings, got %q", args)
	}
	self, err := netip.ParseAddrPort(args[0])
	if err != nil || self.Port() == 0 {
		return fmt.Errorf("%q: want an address such as 127.0.0.1:7001", args[0])
	}
	period, err := time.ParseDuration(args[1])
	if err != nil || period < time.Millisecond {
		return fmt.Errorf("%q: want a duration, 1ms or more", args[1])
	}
	quiet, logger := log.New(io.Discard, "", 0), slog.New(slog.NewTextHandler(out, nil))
	host, port := self.Addr().String(), int(self.Port())
	transport, err := memberlist.NewNetTransport(&memberlist.NetTransportConfig{
		BindAddrs: []string{host}, BindPort: port, Logger: quiet,
	})
	if err != nil {
		return err
	}
	network := newNetwork(transport)
	options := paced(period)
	options.Name, options.Logger, options.Events = self.String(), quiet, eventLogger{logger}
	options.BindAddr, options.BindPort = host, port
	options.AdvertiseAddr, options.AdvertisePort = host, port
	options.Transport = network
	m, err := memberlist.Create(options)
	if err != nil {
		return errors.Join(err, transport.Shutdown())
	}
	fmt.Fprintln(out, "listening on", self)
	closed := make(chan error, 1)
	go func() { closed <- follow(in, network, m, logger) }()
	select {
	case <-end:
	case err = <-closed:
	}
	return errors.Join(err, m.Shutdown())
}

// paced returns the LAN defaults, with a time between two pings that may differ. All other intervals change
// with it.
func paced(period time.Duration) *memberlist.Config {
	c := memberlist.DefaultLANConfig()
	usual := c.ProbeInterval
	for _, d := range []*time.Duration{
		&c.ProbeInterval, &c.ProbeTimeout, &c.GossipInterval, &c.PushPullInterval, &c.GossipToTheDeadTime,
	} {
		*d = time.Duration(float64(*d) * float64(period) / float64(usual))
	}
	return c
}

// follow carries out the orders until the input ends. It does not wait until the member has joined, because a
// paused peer holds that up for seconds, and the next order may be a cut.
func follow(in io.Reader, n *network, m *memberlist.Memberlist, logger *slog.Logger) error {
	for lines := json.NewDecoder(in); ; {
		var o faultCommand
		if err := lines.Decode(&o); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read an order: %w", err)
		}
		n.set(o.linkFaults)
		go func() {
			if _, err := m.Join(o.Join); err != nil {
				logger.Error("join", "err", err)
			}
		}()
	}
}
