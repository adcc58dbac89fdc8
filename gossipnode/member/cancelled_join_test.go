package member_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

const newcomer = "new:5000"

// distantCluster starts three members whose round trip to the newcomer takes 200 ms.
func distantCluster(t *testing.T) (n *membertest.Network, all []*member.Cluster) {
	t.Helper()
	n = membertest.NewNetwork()
	for i := range 3 {
		n.Delay(numbered(i), newcomer, 200*time.Millisecond)
		c := n.Config(numbered(i), numbered(0))
		c.Logger = slog.New(logs)
		all = append(all, join(t, c))
	}
	return n, all
}

// joinWithin calls Join with a timeout, and reports whether it has failed.
func joinWithin(t *testing.T, c member.Config, timeout time.Duration) bool {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	began := time.Now()
	c.Logger = slog.New(logs)
	cluster, err := member.Join(ctx, c)
	if err == nil {
		crash(t, cluster)
		return false
	}
	if late := time.Since(began) - timeout; !errors.Is(err, context.DeadlineExceeded) || late > 1500*time.Millisecond {
		t.Errorf("Join returns %v after its timeout of %v, with: %v", late, timeout, err)
	}
	return true
}

// newcomerAt returns what each member lists for the newcomer, or the zero value.
func newcomerAt(all []*member.Cluster) (listed []member.Member) {
	for _, c := range all {
		members := append(c.Members(), member.Member{Name: newcomer})
		listed = append(listed, members[slices.IndexFunc(members, func(m member.Member) bool { return m.Name == newcomer })])
	}
	return listed
}

func TestACancelledJoinIsNoFailure(t *testing.T) {
	takenIn := 0
	for timeout := 50 * time.Millisecond; timeout < fail; timeout += 100 * time.Millisecond {
		synctest.Test(t, func(t *testing.T) {
			n, all := distantCluster(t)
			if !joinWithin(t, n.Config(newcomer, numbered(0)), timeout) {
				return
			}
			pass(10 * fail)
			for i, m := range newcomerAt(all) {
				if m.State == member.Left {
					takenIn++
				} else if m.State != 0 {
					t.Errorf("timeout %v: %s lists the newcomer as %v", timeout, numbered(i), m.State)
				}
			}
		})
	}
	if takenIn == 0 {
		t.Error("no member has listed a newcomer whose Join has failed as left")
	}
}

// Nobody can call the second process, so it has never taken the place of the first.
func TestACancelledJoinLeavesAnotherProcessOfItsNameAlone(t *testing.T) {
	for _, crashed := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			n, all := distantCluster(t)
			first := join(t, n.Config(newcomer, numbered(0)))
			if pass(5 * fail); crashed {
				crash(t, first)
				pass(5 * fail)
			}
			before := newcomerAt(all)
			second := n.Config("elsewhere:5000", numbered(0))
			if second.Name = newcomer; !joinWithin(t, second, 3*fail) {
				t.Fatal("a process that nobody can call has joined")
			}
			if pass(10 * fail); !slices.Equal(newcomerAt(all), before) {
				t.Errorf("crashed %t: the members list %v, and listed %v before", crashed, newcomerAt(all), before)
			}
		})
	}
}

func TestACancelledJoinUnderAFailedNameIsNoSecondFailure(t *testing.T) {
	needs.Seconds(t)
	for _, roundTrip := range []time.Duration{20 * time.Millisecond, 150 * time.Millisecond, 250 * time.Millisecond} {
		for absent := 5 * fail; absent < 6*fail; absent += fail / 4 { // the members call a failed one now and then
			for timeout := roundTrip / 8; timeout < 4*roundTrip; timeout += roundTrip / 4 {
				synctest.Test(t, func(t *testing.T) { checkJoinUnderAFailedName(t, roundTrip, absent, timeout) })
			}
		}
	}
}

func checkJoinUnderAFailedName(t *testing.T, roundTrip, absent, timeout time.Duration) {
	t.Helper()
	n, all := distantCluster(t)
	for i := range all {
		n.Delay(numbered(i), newcomer, roundTrip)
	}
	first := join(t, n.Config(newcomer, numbered(0)))
	pass(5 * fail)
	crash(t, first)
	pass(absent)
	before := newcomerAt(all)
	if !joinWithin(t, n.Config(newcomer, numbered(0)), timeout) {
		return
	}
	pass(10 * fail)
	for i, m := range newcomerAt(all) {
		if m != before[i] && m.State != member.Left {
			t.Errorf("round trip %v, absent for %v, timeout %v: %s lists %v, and listed %v before",
				roundTrip, absent, timeout, numbered(i), m, before[i])
		}
	}
}
