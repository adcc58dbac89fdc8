// Package program is the command gossipnode: one node of a cluster. The node gossips with its peers
// and tells the monitor which of them it suspects.
package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/command"
	"gossiprpc/internal/config"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/metrics"
	"gossiprpc/internal/recording"
)

const description = `One node of a gossip cluster.

With --config the node shows a console (connect, stop, collect) and waits for
commands; collect saves the heartbeats that it knows. Without --config it connects
to its seed at once, and notes its own address and the seed's
in the file ./config_PORT, as the Python original does. Unless
--quiet is set, it prints when it has joined, how many other nodes it knows, and
which nodes it suspects or clears.

With --agree the nodes decide by themselves who has failed. They then need no monitor,
and with --protocol and --seeds no provider either. The protocols swim and library need no --agree.
A node that decides by itself leaves the cluster when you type leave, or on SIGTERM.

Examples:
  gossipnode --config config_files/config1.json
  gossipnode
  gossipnode --port 5001 --advertise 127.0.0.1 --seed-host 127.0.0.1 \
    --monitor 127.0.0.1:8000 --provider 127.0.0.1:9000
  gossipnode --agree --protocol brr --seeds a:5000,b:5000 \
    --on-verdict 'logger "$VERDICT_TEXT"'

Settings come from a flag, the variable named beside it, the config file or the
default, in that order.`

type settings struct {
	command.Flags
	Port     int    `help:"Port to listen on, and the port in the node's address." default:"5000"`
	SeedHost string `help:"Name of the node to join through." default:"node1"`
	SeedPort int    `help:"Port of the node to join through." default:"5000"`
	Connect  bool   `help:"Start to gossip without waiting for connect at the console. Without --config a node always does."`
	Monitor  string `help:"Address of the monitor. By default monitor-node:8000, or no monitor if --protocol is set. Without a monitor, a gossip protocol gives verdicts only with --agree." placeholder:"HOST:PORT"`
	Provider string `help:"Address of the provider." default:"provider-node:9000"`

	Agree            bool     `help:"Decide with the other nodes who has failed, and print the verdicts."`
	OnVerdict        string   `help:"Shell command to run for each verdict and each join, which is in the variables VERDICT, VERDICT_NODE and VERDICT_TEXT. Needs --agree, or a protocol such as swim or library." placeholder:"COMMAND"`
	LeaveOnTerminate bool     `help:"On SIGTERM, tell the peers that this node is leaving, so that they do not declare it failed. Applies if the nodes decide by themselves." default:"true" negatable:""`
	Protocol         string   `help:"Protocol of the cluster: random, rr, brr, scrr, swim, library, all-to-all, classic, or a detector of your own. The node then calls no provider. Under library it ignores --profile, and uses lan." placeholder:"NAME" env:"GOSSIP_NODE_PROTOCOL"`
	Seeds            []string `help:"Nodes to join through, such as a:5000,b:5000. Needs --protocol." placeholder:"HOST:PORT,..."`
	Set              []string `help:"Set a parameter of the cluster's detector, such as cleanup=3 for classic. May be repeated." placeholder:"NAME=VALUE"`
	command.Intervals
	Stall        time.Duration      `help:"How long a member may be silent although its machine accepts connections. Needs --agree or --protocol library. The default is --fail, or three times that under library." placeholder:"6s"`
	Outage       time.Duration      `help:"How long a member's machine may be unreachable: at least --fail, and at most --stall. Needs --agree or --protocol library. The default is the value of --stall if you set it. Otherwise it is --fail. Under library it is 1.25 times --fail, or 3 times with --quorum." placeholder:"2.5s"`
	Recover      time.Duration      `help:"How long a process that was declared failed must keep answering before it counts as alive again. Needs --agree or --protocol library. The default is 0s, or --fail under library." placeholder:"2s"`
	Quorum       int                `help:"Declare nobody failed while this node reaches fewer than this many voting nodes, itself included. Needs --agree or --protocol library. By default, a group without a majority goes on by itself after 30 times --fail." placeholder:"N"`
	Align        bool               `help:"Align rounds with the wall clock. With --no-align they start at connect, as in the original." default:"true" negatable:""`
	Freshness    protocol.Freshness `help:"When the timeout restarts for a relayed heartbeat: arrival (when it is received, as in the original) or emission (an estimate of when it was first sent)." default:"arrival" placeholder:"RULE"`
	Detector     string             `help:"When to suspect a silent node: timeout waits for --fail, as in the original, and phi learns a timeout from the gaps between earlier heartbeats." default:"timeout" placeholder:"RULE"`
	PhiThreshold *float64           `help:"How patient --detector phi is, from 0.5 to 16. At 2, the default, it waits for the mean gap between heartbeats plus 2.3 standard deviations. It assumes a deviation of at least a ninth of --fail." placeholder:"X"`
	Quiet        bool               `help:"Do not print joins, known nodes and suspicions on standard output." short:"q"`
	Seed         *uint64            `help:"Seed for random choices, such as targets. By default each run has a new one." placeholder:"N"`
}

// Main runs the command as this process, and returns the exit code.
func Main(args []string) int {
	if os.Getenv("GOMAXPROCS") == "" {
		// A node needs about a thousandth of one CPU. With two, an eighth of its CPU time goes into
		// wake-ups between them.
		runtime.GOMAXPROCS(1)
	}
	return run(context.Background(), args, os.Stdin, os.Stdout, os.Stderr)
}

// intervals fills in the default intervals in the help text.
var intervals = config.IntervalVars(protocol.DefaultTiming(), protocol.LANTiming())

func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	var s settings
	return command.Program{
		Name: "gossipnode", Description: description, Flags: &s, Options: []kong.Option{intervals},
		Run: func(ctx context.Context, stdout, stderr io.Writer) error { return s.run(ctx, stdin, stdout, stderr) },
	}.Main(ctx, args, stdout, stderr)
}

// run runs the node until ctx ends, or "stop" is typed.
func (s settings) run(ctx context.Context, stdin io.Reader, stdout, stderr io.Writer) error {
	seeds, err := s.seeds() // first, because it checks the protocol, on which other checks depend
	if err != nil {
		return err
	}
	own, _ := catalog.ByName(s.Protocol)
	profile, _ := protocol.ProfileTiming(s.Profile)
	if catalog.StyleOf(own) == catalog.Library {
		profile = catalog.DefaultTiming(own)
	}
	timing := profile.With(s.Heartbeat, s.Gossip, s.Fail)
	if err := timing.Validate(); err != nil {
		return err
	}
	suspicion, err := detector.Choose(s.Detector, s.PhiThreshold)
	if err != nil {
		return err
	}
	if err := s.checkWaits(own, timing); err != nil {
		return err
	}
	if s.OnVerdict != "" && !s.Agree && !own.Decides() {
		return errors.New("--on-verdict needs --agree or --protocol swim: otherwise the node gives no verdicts")
	}
	monitor, err := s.monitor()
	if err != nil {
		return err
	}
	provider, err := command.ServerAddress(s.Provider)
	if err != nil {
		return fmt.Errorf("--provider: %w", err)
	}
	seed, err := gossip.NewAddress(s.SeedHost, s.SeedPort)
	if err != nil {
		return fmt.Errorf("--seed-host: %w", err) // the port has been checked
	}
	p, err := s.Prepare(ctx, s.Port, stderr)
	if err != nil {
		return err
	}
	console := s.Config != ""
	if len(seeds) > 0 {
		seed = firstOther(seeds, p.Self)
	}
	random := cmp.Or(s.Seed, new(rand.Uint64()))
	node := process.Config{
		Agree: s.Agree, Protocol: strings.ToLower(s.Protocol), Seeds: seeds, Set: s.Set,
		Self: p.Self, Seed: seed, Monitor: monitor, Provider: provider, ClusterID: p.Gate.ClusterID(),
		Timing: timing, Aligned: s.Align, Freshness: s.Freshness, Detector: suspicion,
		Connect: s.Connect || !console, Console: console, Talk: !s.Quiet, WarnIgnored: true, Random: *random,
		Process: command.ProcessName(), Stall: s.Stall, Outage: s.Outage, Recover: s.Recover, Quorum: s.Quorum,
	}
	if p.Record, err = s.NewRecording(recording.Node, p.Self, node); err != nil {
		return err
	}
	a, err := agent.New(agent.Config{
		Config: node, Server: p.Limits, Out: stdout, Logger: p.Log, Wrap: p.Record.Wrap, Gate: p.Gate,
	})
	if err != nil {
		return err
	}
	var numbers *metrics.Metrics
	if s.Metrics != "" {
		numbers = metrics.New("gossipnode", a.Vitals, samples)
		numbers.Ready = a.Readiness()
		a.Measure(numbers.Measure)
	}
	serve := func(ctx context.Context, l net.Listener) error { return s.serve(ctx, a, l, p.Log) }
	onVerdict := newVerdictHook(s.OnVerdict, p.Self, p.Log)
	if s.OnVerdict != "" {
		a.OnVerdict(onVerdict.put)
		a.OnView(onVerdict.see)
	}
	beside := []func(context.Context) error{func(ctx context.Context) error {
		if !console {
			writeConfig(p.Self, seed, p.Log)
		}
		if console || s.Agree || catalog.Leaves(own) {
			a.Console(ctx, command.Lines(ctx, stdin, stderr))
		}
		return nil
	}, func(ctx context.Context) error {
		checkOwnName(ctx, p.Self, net.DefaultResolver.LookupHost, p.Log)
		return nil
	}}
	return onVerdict.while(ctx, func() error { return p.Run(ctx, numbers, serve, beside...) })
}

// checkWaits checks --stall, --outage, --recover and --quorum as far as the node's own settings do not.
func (s settings) checkWaits(own protocol.Spec, timing protocol.Timing) error {
	switch {
	case (s.Stall != 0 || s.Outage != 0 || s.Recover != 0) && !s.Agree && catalog.StyleOf(own) != catalog.Library:
		return errors.New("--stall, --outage and --recover need --agree or --protocol library")
	case s.Quorum != 0 && catalog.StyleOf(own) != catalog.Library && (!s.Agree || own.Decides()):
		return fmt.Errorf("--quorum %d needs nodes that vote: want --protocol library, or --agree with a gossip protocol",
			s.Quorum)
	case s.Quorum < 0 || s.Quorum > agreement.MaxMembers:
		return fmt.Errorf("--quorum %d: want 0 for none, or up to %d nodes", s.Quorum, agreement.MaxMembers)
	}
	p := catalog.Parameters{Protocol: own, Timing: timing, Stall: s.Stall, Outage: s.Outage, Quorum: s.Quorum}
	if err := p.CheckTimeouts(); err != nil {
		return fmt.Errorf("--%w", err)
	}
	return nil
}

// checkOwnName logs a warning if this machine cannot look up the node's own name. Peers call the
// node by that name, and most likely cannot look it up either.
func checkOwnName(
	ctx context.Context, self gossip.Address, lookup func(context.Context, string) ([]string, error), log *slog.Logger,
) {
	if _, err := lookup(ctx, self.Name()); err != nil && ctx.Err() == nil {
		log.Warn("this node's name cannot be looked up, so its peers may not reach it; set another with --advertise",
			"node", self, "err", err)
	}
}
