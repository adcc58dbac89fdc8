package membertest_test

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
)

// TestFailover has the steps of the example in docs/LIBRARY.md.
func TestFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := membertest.NewNetwork()
		a, err := member.Join(t.Context(), network.Config("a:5000"))
		if err != nil {
			t.Fatal(err)
		}
		defer a.Close()
		b, err := member.Join(t.Context(), network.Config("b:5000", "a:5000"))
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		synctest.Sleep(time.Second) // the members get to know each other

		network.Cut("b:5000") // as if its cable had been pulled
		synctest.Sleep(10 * time.Second)
		if m := a.Members()[1]; m.Name != "b:5000" || m.State != member.Failed {
			t.Errorf("%+v, want b to have failed", m)
		}
		network.Heal()
		synctest.Sleep(10 * time.Second)
		if m := a.Members()[1]; m.State != member.Returned {
			t.Errorf("%+v, want b to have returned", m)
		}
	})
}

// TestSpelling checks that neither the letter case of a name nor a trailing dot matters.
func TestSpelling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := membertest.NewNetwork()
		a, err := member.Join(t.Context(), network.Config("A:5000"))
		if err != nil {
			t.Fatal(err)
		}
		defer a.Close()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		b, err := member.Join(ctx, network.Config("B.:5000", "A.:5000"))
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		synctest.Sleep(time.Second)
		network.Cut("B.:5000")
		synctest.Sleep(10 * time.Second)
		if m := a.Members()[1]; m.Name != "b:5000" || m.State != member.Failed {
			t.Errorf("%+v, want b to have failed", m)
		}
	})
}

// TestPage checks that the page's example has the same steps as TestFailover.
func TestPage(t *testing.T) {
	page, err := os.ReadFile("../../../docs/LIBRARY.md")
	if err != nil {
		t.Fatal(err)
	}
	test, err := os.ReadFile("network_test.go")
	if err != nil {
		t.Fatal(err)
	}
	const begin, end = "func TestFailover(", "10 * time.Second)\n"
	_, example, found := strings.Cut(string(page), begin)
	example, _, whole := strings.Cut(example, end)
	if !found || !whole || !strings.Contains(string(test), begin+example+end) {
		t.Errorf("the page's example differs from TestFailover:\n%s", example)
	}
}

// echo returns the settings of two members. Each sends back the bytes that it gets.
func echo(t *testing.T, n *membertest.Network) (a, b member.Config) {
	a, b = n.Config("a:1"), n.Config("b:1")
	for _, l := range []net.Listener{a.Listener, b.Listener} {
		context.AfterFunc(t.Context(), func() { _ = l.Close() })
		go func() {
			for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
				_, _ = io.Copy(conn, conn) // until the caller closes its end
			}
		}()
	}
	return a, b
}

// call sends a byte on a new connection, and waits for the answer.
func call(t *testing.T, from member.Config, to string) error {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	conn, err := from.Dial(ctx, "tcp", to)
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err = conn.Write([]byte{1}); err == nil {
		_, err = conn.Read(make([]byte, 1))
	}
	return err
}

func TestDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		a, _ := echo(t, n)
		n.Delay("B:1", "a:1", 300*time.Millisecond)
		began := time.Now()
		if err := call(t, a, "b:1"); err != nil || time.Since(began) != 600*time.Millisecond {
			t.Errorf("the call takes %v and returns %v, want two round trips", time.Since(began), err)
		}
	})
}

func TestCutOneWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		a, b := echo(t, n)
		n.CutOneWay("a:1", "b:1")
		there, back := call(t, a, "b:1"), call(t, b, "a:1")
		n.Heal()
		if healed := call(t, a, "b:1"); !errors.Is(there, context.DeadlineExceeded) || back != nil || healed != nil {
			t.Errorf("across the cut: %v; back: %v; after Heal: %v", there, back, healed)
		}
	})
}

func TestSpellingsOfIPv6(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := membertest.NewNetwork()
		a, err := member.Join(t.Context(), network.Config("[FD00::A]:5000"))
		if err != nil {
			t.Fatal(err)
		}
		defer a.Close()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		b, err := member.Join(ctx, network.Config("[fd00:0::b]:5000", "[fd00::000a]:5000"))
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		synctest.Sleep(time.Second)
		network.Cut("[fd00::0:b]:5000")
		synctest.Sleep(10 * time.Second)
		if m := a.Members()[1]; m.Name != "[fd00::b]:5000" || m.State != member.Failed {
			t.Errorf("%+v, want b to have failed", m)
		}
		if err := a.Forget("[fd00::0B]:5000"); err != nil {
			t.Error(err)
		}
	})
}
