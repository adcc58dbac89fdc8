package member_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/xmlrpc"
)

// TestOtherNodes checks that members learn of the failure of a node that only gossips, as originals and nodes of
// earlier versions do.
func TestOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 3)
		told(all[0])
		c := n.Config("old:5000")
		node, err := agent.New(agent.Config{
			Config: process.Config{
				Self: "old:5000", Seed: "a:5000", Protocol: "brr", Timing: protocol.LANTiming(), Aligned: true, Connect: true,
			},
			Server: xmlrpc.DefaultServerOptions(), Dial: c.Dial, Logger: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		ctx, kill := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- node.Run(ctx, c.Listener) }()
		pass(5 * fail)
		expect(t, all[0], "old:5000 joined")
		pass(10 * fail)
		if v, err := node.Vitals(ctx); err != nil || v.Known != 3 || v.Suspected > 0 {
			t.Errorf("%+v, %v: the members must keep gossiping for this node", v, err)
		}
		kill()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		pass(2 * fail)
		expect(t, all[0], "old:5000 failed")
	})
}
