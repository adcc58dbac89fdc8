// Command gossip-crowd runs many nodes in one process, for harness/internal/experiments/scale. Package
// harness/internal/experiments/scale/crowd describes the orders that it takes.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/alecthomas/kong"

	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/experiments/scale/crowd"
	"gossiprpc/internal/gossip"
)

type settings struct {
	Host      string             `default:"127.0.0.1" help:"IP address that the nodes listen on."`
	Monitor   gossip.Address     `required:"" help:"Where the monitor listens."`
	Provider  gossip.Address     `required:"" help:"Where the provider listens."`
	Heartbeat time.Duration      `default:"1s" help:"Time between two heartbeats."`
	Gossip    time.Duration      `default:"3s" help:"Time between two gossip rounds."`
	Fail      time.Duration      `default:"10s" help:"Silence after which a peer is suspected."`
	Freshness protocol.Freshness `default:"arrival" help:"From which instant relayed news counts."`
	Seed      uint64             `help:"Of the nodes' random sources."`
}

func main() {
	var s settings
	kong.Parse(&s, kong.Description("Many nodes in one process, which take orders from standard input."))
	err := crowd.Serve(context.Background(), s.Host, process.Config{
		Monitor: s.Monitor, Provider: s.Provider,
		Timing:  protocol.Timing{Heartbeat: s.Heartbeat, Gossip: s.Gossip, Fail: s.Fail},
		Aligned: true, Freshness: s.Freshness, Connect: true, Random: s.Seed,
	}, os.Stdin, os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, "gossip-crowd:", err)
		os.Exit(1)
	}
}
