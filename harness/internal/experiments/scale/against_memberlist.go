package scale

import (
	"context"
	"fmt"
	"io"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
)

// Race measures how long it takes to find one death with the profile lan, and then with
// hashicorp/memberlist and its LAN defaults. It prints both results. The error wraps ErrFailed
// unless the monitor's verdict comes before the last node of memberlist notices the death. If nodes
// is "library", Race compares the Go library instead.
func Race(ctx context.Context, out io.Writer, in settings.Input, nodes string) error {
	if nodes == "library" {
		return in.Run(ctx, out, "against library", raceLibrary)
	}
	v, err := in.With("NODES", nodes).Plan("against")
	if err != nil {
		return err
	}
	if v.Backend == "kubernetes" {
		return settings.Wrongf("BACKEND=kubernetes: against compares clusters on this machine only")
	}
	if err := v.Note(out, nil); err != nil {
		return err
	}
	v.Choice.Timing = protocol.LANTiming()
	screen := terminal.On(out)
	o, err := prepare(ctx, v)
	if err != nil {
		return err
	}
	if err := build(ctx, o.Programs, "memberlist"); err != nil {
		return err
	}
	ours, err := o.run(ctx, screen)
	if err != nil {
		return err
	}
	screen.NowAndThen("the same by memberlist")
	theirs, err := runPeer(ctx, o.Programs, "memberlist", o.Nodes, o.Calm)
	screen.Clear()
	if err != nil {
		return err
	}
	return compare(screen, o, ours, theirs)
}

// compare prints both results, and returns an error if ours is not faster.
func compare(screen *terminal.Screen, o Options, ours Report, theirs libraryResults) error {
	found := ours.death().Took
	cores := 0.0
	for _, c := range ours.Costs {
		cores += c.Cores
	}
	t := terminal.Table{Columns: []terminal.Column{
		{Title: fmt.Sprintf("%d nodes, one killed", o.Nodes)},
		{Title: "found in", Right: true},
		{Title: "cores before the kill", Right: true, Wrap: 14},
		{Title: "call bodies, B/s per node", Right: true, Wrap: 14},
	}}
	t.Row(fmt.Sprintf("%s, profile lan: the monitor's verdict", o.Protocol.Name), found.Round(10*time.Millisecond),
		fmt.Sprintf("%.2f", cores), fmt.Sprintf("%.0f", ours.Sent))
	t.Row("memberlist, LAN defaults: the last node notices", seconds(theirs.Found), fmt.Sprintf("%.2f", theirs.Cores),
		fmt.Sprintf("%.0f", theirs.Bytes))
	screen.Table(t)
	fmt.Fprint(screen, screen.Fill("Measured once. Cores: used by all nodes, the monitor and the provider. Bytes: gossip "+
		"before the node was killed; memberlist's without headers.\n", 0))
	if found.Seconds() >= theirs.Found {
		return fmt.Errorf("%w: the verdict comes later than memberlist's", ErrFailed)
	}
	return nil
}

func seconds(s float64) time.Duration {
	return time.Duration(s * float64(time.Second)).Round(10 * time.Millisecond)
}
