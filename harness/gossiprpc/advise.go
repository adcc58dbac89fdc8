package main

import (
	"context"
	"io"

	advice "gossiprpc/harness/measure/advise"
	"gossiprpc/harness/tasks/settings"
)

type advise struct {
	Settings any `embed:""`
}

func newAdvise() advise {
	return advise{settings.Flags(advice.Target, "NODES LOSS DELAY WITHIN FALSE_ALARMS BYTES MONITOR EFFORT SEED")}
}

// Help returns the text that --help adds.
func (advise) Help() string {
	return `Says how to run a cluster: protocol, detector, intervals, and with or without a monitor. It simulates the best
candidates before it answers. All wishes are optional. Above 64 nodes it tries clusters without a monitor only
with --monitor off.

Examples:
  gossiprpc advise --nodes 32
  gossiprpc advise --nodes 32 --loss 0.05 --delay 20ms --within 15s --bytes 3000
  gossiprpc advise --nodes 8 --within 5s --monitor off     nodes that decide by themselves
  gossiprpc advise --nodes 8 --effort 10                   ten times the simulated time`
}

// Run prints the advice.
func (a advise) Run(ctx context.Context, out io.Writer) error {
	return advice.Recommend(ctx, out, given(a.Settings))
}
