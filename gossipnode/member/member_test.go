package member_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fail is the default of Config.Fail.
const fail = 2 * time.Second

// join starts a member, which ends with the test.
func join(t *testing.T, c member.Config) *member.Cluster {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*fail)
	defer cancel()
	cluster, err := member.Join(ctx, c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Close(); err != nil {
			t.Error(err)
		}
	})
	return cluster
}

// joinAll starts members called a:5000, b:5000 and so on. They join through the first one.
func joinAll(t *testing.T, n *membertest.Network, count int) []*member.Cluster {
	t.Helper()
	all := make([]*member.Cluster, count)
	for i := range all {
		all[i] = join(t, n.Config(fmt.Sprintf("%c:5000", 'a'+i), "a:5000"))
	}
	pass(fail)
	return all
}

// pass lets virtual time pass.
func pass(d time.Duration) { time.Sleep(d) } //nolint:forbidigo // of the bubble's clock

// next returns the next event. The members keep virtual time going, so a plain receive would never
// end if there was none.
func next(t *testing.T, c *member.Cluster) member.Event {
	t.Helper()
	select {
	case e := <-c.Events():
		return e
	case <-time.After(10 * fail):
		t.Fatalf("%s is told nothing", c.Name())
	}
	return member.Event{}
}

// told returns the events that wait for a reader, as "name state".
func told(c *member.Cluster) (all []string) {
	for {
		synctest.Wait()
		select {
		case e, open := <-c.Events():
			if !open {
				return all
			}
			all = append(all, e.Name+" "+e.State.String())
		default:
			slices.Sort(all)
			return all
		}
	}
}

func expect(t *testing.T, c *member.Cluster, want ...string) {
	t.Helper()
	if got := told(c); !slices.Equal(got, want) {
		t.Errorf("%s is told %q, want %q", c.Name(), got, want)
	}
}

// TestDeath checks that all members get the events of a death and of a return.
func TestDeath(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 4)
		expect(t, all[0], "b:5000 joined", "c:5000 joined", "d:5000 joined")
		expect(t, all[3], "a:5000 joined", "b:5000 joined", "c:5000 joined")
		if err := all[1].Close(); err != nil {
			t.Error(err)
		}
		pass(2 * fail)
		expect(t, all[0], "b:5000 failed")
		expect(t, all[3], "b:5000 failed")
		if m := all[0].Members()[1]; m.Name != "b:5000" || m.State != member.Failed || m.Alive() {
			t.Errorf("%+v, want b to have failed", m)
		}
		b := join(t, n.Config("b:5000", "d:5000"))
		pass(fail)
		expect(t, all[0], "b:5000 returned")
		expect(t, b, "a:5000 joined", "c:5000 joined", "d:5000 joined")
	})
}

// TestRestart restarts a member before anybody notices that it was gone.
func TestRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 3)
		told(all[0])
		if err := all[1].Close(); err != nil {
			t.Error(err)
		}
		join(t, n.Config("b:5000", "a:5000"))
		pass(2 * fail)
		expect(t, all[0], "b:5000 returned")
	})
}

// TestCut checks that a member that is cut off declares nobody failed.
func TestCut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 5)
		told(all[0])
		told(all[4])
		n.Cut("e:5000")
		pass(10 * fail)
		expect(t, all[0], "e:5000 failed")
		expect(t, all[4], "a:5000 suspected", "b:5000 suspected", "c:5000 suspected", "d:5000 suspected")
		n.Heal()
		pass(3 * fail) // e must be sound for Fail
		expect(t, all[0], "e:5000 returned")
		expect(t, all[4], "a:5000 returned", "b:5000 returned", "c:5000 returned", "d:5000 returned")
	})
}

func TestLeaveAfterCloseIsAnError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := joinAll(t, membertest.NewNetwork(), 3)
		if err := all[1].Close(); err != nil {
			t.Fatal(err)
		}
		if all[1].Leave(t.Context()) == nil {
			t.Error("Leave after Close returns nil, although nobody was told")
		}
		for i := range 2 {
			if err := all[2].Leave(t.Context()); err != nil {
				t.Errorf("call %d of Leave: %v", i+1, err)
			}
		}
	})
}

// TestLeave checks that a member that leaves is not taken for a failed one.
func TestLeave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 10)
		told(all[0])
		told(all[9])
		if err := all[5].Leave(t.Context()); err != nil {
			t.Error(err)
		}
		pass(3 * fail)
		expect(t, all[0], "f:5000 left")
		expect(t, all[9], "f:5000 left")
		join(t, n.Config("f:5000", "a:5000"))
		pass(fail)
		expect(t, all[0], "f:5000 returned")
		expect(t, all[9], "f:5000 returned")
	})
}

// TestMeta checks that members get each other's metadata, and the new one after a restart.
func TestMeta(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		with := func(c member.Config, meta string) member.Config { c.Meta = meta; return c }
		a := join(t, with(n.Config("a:5000"), "\x00 any bytes \xff"))
		b := join(t, with(n.Config("b:5000", "a:5000"), "old"))
		if e := next(t, b); e.Meta != "\x00 any bytes \xff" {
			t.Errorf("b got %+v", e)
		}
		if e := next(t, a); e.Meta != "old" {
			t.Errorf("a got %+v", e)
		}
		if err := b.Leave(t.Context()); err != nil {
			t.Error(err)
		}
		if e := next(t, a); e.State != member.Left || e.Meta != "old" {
			t.Errorf("a got %+v, want that b has left", e)
		}
		join(t, with(n.Config("b:5000", "a:5000"), "new"))
		if e := next(t, a); e.State != member.Returned || e.Meta != "new" || a.Members()[1] != e.Member {
			t.Errorf("a got %+v, want that b has returned with new metadata", e)
		}
	})
}

// TestSlowReader checks that a program that does not read events gets the latest state of each
// member, and how many changes it has missed.
func TestSlowReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 3)
		if err := all[1].Close(); err != nil {
			t.Error(err)
		}
		pass(2 * fail)
		join(t, n.Config("b:5000", "a:5000"))
		pass(fail)
		got := map[string]member.Event{}
		for range 2 {
			e := next(t, all[0])
			got[e.Name] = e
		}
		// b has joined and failed before. It may have been suspected too.
		if b := got["b:5000"]; b.State != member.Returned || b.Missed < 2 {
			t.Errorf("%+v, want b to have returned, and two or more missed changes", b)
		}
		if c := got["c:5000"]; c.State != member.Joined || c.Missed != 0 {
			t.Errorf("%+v, want c to have joined", c)
		}
		expect(t, all[0])
	})
}

// TestNoSeed checks that a member keeps trying until a seed answers, and says so.
func TestNoSeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		var log bytes.Buffer
		c := n.Config("a:5000", "b:5000", "a:5000", "c:5000")
		c.Logger = slog.New(slog.NewTextHandler(&log, nil))
		ctx, cancel := context.WithTimeout(t.Context(), 10*fail)
		defer cancel()
		_, err := member.Join(ctx, c)
		if want := "join: no answer from b:5000, c:5000: context deadline exceeded"; err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
		if said := strings.Count(log.String(), "not joined yet, trying again"); said != 1 {
			t.Errorf("said %d times that no seed answers:\n%s", said, &log)
		}

		joined := make(chan *member.Cluster)
		go func() {
			c := n.Config("a:5000", "b:5000", "a:5000", "c:5000")
			c.Logger = slog.New(slog.DiscardHandler)
			cluster, err := member.Join(t.Context(), c)
			if err != nil {
				t.Error(err)
			}
			joined <- cluster
		}()
		pass(10 * fail)
		join(t, n.Config("c:5000"))
		a := <-joined
		expect(t, a, "c:5000 joined")
		_ = a.Close() // it has not ended by itself
	})
}

// TestSameName checks that a second member with a name that is taken learns why nobody knows it.
func TestSameName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		joinAll(t, n, 2)
		c := n.Config("elsewhere:5000", "a:5000")
		c.Name = "b:5000"
		ctx, cancel := context.WithTimeout(t.Context(), 10*fail)
		defer cancel()
		_, err := member.Join(ctx, c)
		if err == nil || !strings.Contains(err.Error(), "is no other member called so") {
			t.Errorf("got %v, want a hint that the name is taken", err)
		}
	})
}

// TestJoinAgain checks that a listener that Close has closed is an error, and no endless wait.
func TestJoinAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		joinAll(t, n, 1)
		c := n.Config("b:5000", "a:5000")
		b := join(t, c)
		if err := b.Close(); err != nil {
			t.Error(err)
		}
		if _, open := <-b.Events(); open {
			t.Error("the channel of events is open after Close")
		}
		if _, err := member.Join(t.Context(), c); !errors.Is(err, net.ErrClosed) {
			t.Errorf("got %v, want that the listener is closed", err)
		}
	})
}

// TestEndedContext checks that a context that has ended before Join does not leave a member behind.
func TestEndedContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := member.Join(ctx, member.Config{Name: "127.0.0.1:0"}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
}

// The last of several starts within a second wins, wherever in the second they begin.
func TestCrashLoop(t *testing.T) {
	for offset := time.Duration(0); offset < time.Second; offset += 70 * time.Millisecond {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			all := joinAll(t, n, 2)
			pass(offset)
			for _, meta := range []string{"first", "second", "last"} {
				c := n.Config("c:5000", "a:5000")
				c.Meta = meta
				if m := join(t, c); meta != "last" {
					pass(250 * time.Millisecond)
					crash(t, m)
				}
			}
			pass(2 * fail)
			for _, c := range all {
				if m := c.Members()[2]; m.Meta != "last" || !m.Alive() {
					t.Errorf("from %v: %s has %+v", offset, c.Name(), m)
				}
			}
		})
	}
}

// Each replica starts only when Join of the last one has returned.
func TestReplicasStartInTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, names := membertest.NewNetwork(), []string{"a:5000", "b:5000", "c:5000"}
		var all []*member.Cluster
		for _, name := range names {
			c := n.Config(name, names...)
			c.MayBeginAlone = true
			all = append(all, join(t, c))
		}
		pass(fail)
		expect(t, all[0], "b:5000 joined", "c:5000 joined")
	})
}
