package program

import (
	"context"
	"io"
	"slices"
	"strings"

	"gossiprpc/harness/measure/advise"
	"gossiprpc/harness/tasks/settings"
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
	others, why := "--heartbeat --gossip --fail --servers-loss", "only with a protocol, as in advise rr"
	if a.Protocol != "" {
		others, why = "--delay --within --false-alarms --bytes --monitor --effort", "only without a protocol"
	}
	for _, flag := range settings.Given(a.Settings) {
		if name, _, _ := strings.Cut(flag, "="); slices.Contains(strings.Fields(others), name) {
			return settings.Wrongf("%s: %s", flag, why)
		}
	}
	if a.Protocol != "" {
		return advise.Limits(ctx, out, given(a.Settings), a.Protocol)
	}
	return advise.Recommend(ctx, out, given(a.Settings))
}
