package member_test

import (
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
)

// joinSlowly is like joinAll, with intervals that let days pass quickly.
func joinSlowly(t *testing.T, n *membertest.Network, count, quorum int) []*member.Cluster {
	t.Helper()
	var all []*member.Cluster
	for i := range count {
		c := n.Config(fmt.Sprintf("%c:5000", 'a'+i), "a:5000")
		c.Heartbeat, c.Gossip, c.Fail = 2*time.Minute, 2*time.Minute, 20*time.Minute
		c.Quorum, c.Logger = quorum, slog.New(slog.DiscardHandler)
		all = append(all, join(t, c))
	}
	pass(time.Hour)
	for _, c := range all {
		told(c)
	}
	return all
}

func crash(t *testing.T, all ...*member.Cluster) {
	t.Helper()
	for _, c := range all {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
}

func TestBelowTheQuorumForDays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinSlowly(t, n, 3, 2)
		n.Cut("c:5000")
		pass(50 * time.Hour)
		expect(t, all[2], "a:5000 suspected", "b:5000 suspected")
		if h := all[2].Health(); !h.CutOff || h.Of != 3 {
			t.Errorf("%+v, want a member of 3 that is cut off: it must forget nobody without a verdict", h)
		}
		expect(t, all[0], "c:5000 failed")
		n.Heal()
		pass(2 * time.Hour)
		expect(t, all[2], "a:5000 returned", "b:5000 returned")
		expect(t, all[0], "c:5000 returned")
	})
}

// Two halves find each other after a long cut, although their only seed has left.
func TestHalvesMeetWithoutSeed(t *testing.T) {
	for _, cut := range []time.Duration{13 * time.Hour, 50 * time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			all := joinSlowly(t, n, 5, 0)
			if err := all[0].Leave(t.Context()); err != nil {
				t.Fatal(err)
			}
			pass(time.Hour)
			n.Cut("d:5000", "e:5000")
			pass(cut)
			expect(t, all[1], "a:5000 left", "d:5000 failed", "e:5000 failed")
			n.Heal()
			pass(3 * time.Hour)
			expect(t, all[1], "d:5000 returned", "e:5000 returned")
		})
	}
}

func TestEndedMembersAreDroppedAfterADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := joinSlowly(t, membertest.NewNetwork(), 4, 0)
		crash(t, all[2])
		if err := all[3].Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, want := range []int{4, 2} {
			if pass(23 * time.Hour); len(all[0].Members()) != want {
				t.Errorf("members %v, want %d", all[0].Members(), want)
			}
		}
	})
}
