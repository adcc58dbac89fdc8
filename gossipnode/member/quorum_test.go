package member_test

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
)

// expectStanding checks whether a member is ready or else cut off, and how many members it lists as failed.
func expectStanding(t *testing.T, c *member.Cluster, ready bool, failed int) {
	t.Helper()
	for _, m := range c.Members() {
		if m.State == member.Failed {
			failed--
		}
	}
	if h := c.Health(); h.Ready != ready || h.CutOff == ready || failed != 0 {
		t.Errorf("%s has %+v, and lists %v", c.Name(), h, c.Members())
	}
}

func TestOnlyAQuorumKeepsTheSmallSideFromActing(t *testing.T) {
	for _, quorum := range []int{0, 3} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			var warnings func() string
			start := func(i int) *member.Cluster {
				c := n.Config(fmt.Sprintf("m%d:5000", i), "m0:5000", "m1:5000")
				c.Quorum, c.MayBeginAlone, warnings = quorum, true, warningsOf(&c)
				return join(t, c)
			}
			var last *member.Cluster
			for i := range 5 {
				last = start(i)
			}
			pass(10 * fail)
			expectStanding(t, last, true, 0)
			if text := warnings(); text != "" {
				t.Errorf("quorum %d: a member that has joined a healthy cluster warns: %s", quorum, text)
			}
			n.Cut(last.Name())
			pass(29 * fail)
			expectStanding(t, last, false, 0)
			pass(100 * fail)
			failed, gaveUp := 4, 1
			if quorum > 0 {
				failed, gaveUp = 0, 0
			}
			expectStanding(t, last, quorum == 0, failed)
			if text := warnings(); strings.Count(text, "goes on without its former majority") != gaveUp {
				t.Errorf("quorum %d: want %d warnings that it goes on, got:\n%s", quorum, gaveUp, text)
			}
			crash(t, last)
			last = start(4)
			pass(40 * fail)
			expectStanding(t, last, quorum == 0, 0)
			n.Heal()
			pass(10 * fail)
			expectStanding(t, last, true, 0)
		})
	}
}

func TestJoinAndForgetBelowTheQuorum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, began := membertest.NewNetwork(), time.Now()
		start := func(name string) *member.Cluster {
			c := n.Config(name, "a:5000")
			c.Quorum = 3
			return join(t, c)
		}
		a := start("a:5000")
		expectStanding(t, a, false, 0) // even before its first heartbeat
		b := start("b:5000")
		if took := time.Since(began); took > fail/4 {
			t.Errorf("Join has waited %v below the quorum", took)
		}
		expectStanding(t, b, false, 0)
		pass(5 * fail)
		expect(t, a, "b:5000 joined")
		c := start("c:5000")
		pass(fail / 2)
		expectStanding(t, a, true, 0)
		expectStanding(t, c, true, 0)
		crash(t, c)
		pass(5 * fail)
		if err := a.Forget("c:5000"); err != nil {
			t.Fatal(err)
		}
		pass(40 * fail)
		expectStanding(t, a, false, 0)
		expectStanding(t, b, false, 0)
	})
}

func TestALongStallLengthensTheWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		var all []*member.Cluster
		for _, name := range []string{"a:5000", "b:5000", "c:5000"} {
			c := n.Config(name, "a:5000")
			c.Stall = 50 * fail
			all = append(all, join(t, c))
		}
		pass(5 * fail)
		crash(t, all[1:]...)
		pass(51 * fail)
		expectStanding(t, all[0], false, 0)
		pass(5 * fail)
		expectStanding(t, all[0], true, 2)
	})
}

// A firewall refuses the calls between three and four members. One of the three is paused while the two others restart.
func TestAFirewallThatRefusesIsNoCrashOfTheLargeSide(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		var split atomic.Bool
		small := func(name string) bool { return name < "d" }
		start := func(name string) *member.Cluster {
			c := n.Config(name, "a:5000", "b:5000", "d:5000")
			dial := c.Dial
			c.MayBeginAlone, c.Dial = true, func(ctx context.Context, network, to string) (net.Conn, error) {
				if split.Load() && small(name) != small(to) {
					return nil, syscall.ECONNREFUSED
				}
				return dial(ctx, network, to)
			}
			return join(t, c)
		}
		var all []*member.Cluster
		for letter := 'a'; letter <= 'g'; letter++ {
			all = append(all, start(fmt.Sprintf("%c:5000", letter)))
		}
		pass(5 * fail)
		split.Store(true)
		n.Cut("a:5000", "b:5000", "c:5000") // breaks the open connections
		n.Heal()
		end := time.Now().Add(25 * fail)
		n.Pause("a:5000")
		pass(4 * fail)
		crash(t, all[1], all[2])
		all[1], all[2] = start("b:5000"), start("c:5000")
		pass(9 * fail)
		n.Resume("a:5000")
		pass(time.Until(end))
		for _, c := range all[:3] {
			expectStanding(t, c, false, 0)
		}
		expectStanding(t, all[3], true, 3)
	})
}
