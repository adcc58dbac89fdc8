package program

import (
	"context"
	"io"
	"strings"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/experiments/advise"
)

type adviseCommand struct {
	Protocol string `arg:"" optional:"" help:"Find safe intervals for this protocol, instead of choosing one."`
	Settings any    `embed:""`
}

// Help returns the text that --help adds.
func (adviseCommand) Help() string {
	return `Describe your cluster and your requirements with the flags, which are all optional. Advise simulates the
best candidates among the gossip protocols and the Go library,
and recommends a protocol, its intervals, and whether to run a monitor. It also writes the script figures/advice.txt,
which checks the advice, and which measure can vary. Above 64 nodes, it tunes clusters without a monitor only if you pass --monitor off.

If you name a protocol, advise finds its shortest safe failure timeout (T_fail) and its longest safe gossip interval.
Safe means that the simulations detected every death, and declared no running node failed.
The search starts from your current intervals (--heartbeat, --gossip and --fail), and ignores the requirements below.
--loss then applies between nodes, and --servers-loss
between the nodes and the monitor. This search works only for the four gossip protocols.

Protocols: ` + strings.Join(protocol.Names(), ", ") + `.

Examples:
  gossiprpc advise --nodes 30 --within 10s --pause 2s --racks 2
  gossiprpc advise --nodes 32 --loss 5% --within 15s --bytes 3000
  gossiprpc advise --within 5s --monitor off    the nodes decide alone
  gossiprpc advise --effort 10                  ten times the simulated time
  gossiprpc advise rr --nodes 16 --loss 5%      how short may T_fail be?`
}

// Run prints the advice.
func (a adviseCommand) Run(ctx context.Context, out io.Writer) error {
	if a.Protocol != "" {
		return given(a.Settings).With("PROTOCOL", a.Protocol).Run(ctx, out, "advise", advise.FindLimits)
	}
	return given(a.Settings).Run(ctx, out, advise.Target, advise.Answer)
}
