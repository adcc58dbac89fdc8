package program

import (
	"context"
	"io"

	"gossiprpc/harness/measure/advise"
)

type giveAdvice struct {
	Protocol string `arg:"" optional:"" help:"Find the limits of this protocol's intervals."`
	Settings any    `embed:""`
}

// Help returns the text that --help adds.
func (giveAdvice) Help() string {
	return `Without a protocol it says how to run a cluster: protocol, detector, intervals, and with or without a
monitor. It simulates the best candidates before it answers. All wishes are optional. Above 64 nodes it tries
clusters without a monitor only with --monitor off.

With a protocol it finds the smallest safe T_fail and the longest safe gossip interval. It begins at --heartbeat,
--gossip and --fail. --loss is then between nodes only, and --servers-loss is that to the monitor.

Examples:
  gossiprpc advise --nodes 32
  gossiprpc advise --nodes 32 --loss 5% --within 15s --bytes 3000
  gossiprpc advise --within 5s --monitor off    the nodes decide alone
  gossiprpc advise --effort 10                  ten times the simulated time
  gossiprpc advise rr --nodes 16 --loss 5%      how short may T_fail be?`
}

// Run prints the advice.
func (a giveAdvice) Run(ctx context.Context, out io.Writer) error {
	if a.Protocol != "" {
		return given(a.Settings).With("PROTOCOL", a.Protocol).Run(ctx, out, "advise", advise.FindLimits)
	}
	return given(a.Settings).Run(ctx, out, advise.Target, advise.Answer)
}
