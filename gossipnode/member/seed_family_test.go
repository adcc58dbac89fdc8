package member_test

import (
	"net"
	"testing"
	"time"

	"gossiprpc/gossipnode/member"
)

func TestALoneMemberIsReadyOnlyIfASeedIsOfItsIPFamily(t *testing.T) {
	closed, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(closed.Addr().String())
	if err := closed.Close(); err != nil {
		t.Fatal(err)
	}
	same, other := "127.0.0.1:"+port, "[::1]:"+port
	for _, c := range []struct {
		seeds []string
		ready bool
	}{{nil, true}, {[]string{same}, true}, {[]string{other, same}, true}, {[]string{other}, false}} {
		const short = 300 * time.Millisecond
		cluster, err := member.Join(t.Context(), member.Config{
			Name: "127.0.0.1:0", Seeds: c.seeds, MayBeginAlone: true,
			Heartbeat: short / 10, Gossip: short / 10, Fail: short, Outage: short, Stall: 10 * time.Second,
		})
		if err != nil {
			t.Fatal(err)
		}
		if got := cluster.Health().Ready; got != c.ready {
			t.Errorf("seeds %q: ready is %t, want %t", c.seeds, got, c.ready)
		}
		if err := cluster.Close(); err != nil {
			t.Error(err)
		}
	}
}
