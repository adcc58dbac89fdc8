package member_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
)

func TestJoinSaysThatTheKeysDiffer(t *testing.T) {
	for _, c := range []struct{ seed, own, want string }{
		{member.NewSecret(), member.NewSecret(), "it has another key"},
		{"", member.NewSecret(), "it has no key"},
		{"", member.NewSecret(), "an HTTP proxy"}, // its answer to TLS is that of a member without a key
		{member.NewSecret(), "", "set Access.SecretFile or Access.Secret"},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			a, b := n.Config("a:5000"), n.Config("b:5000", "a:5000")
			a.Access.Secret, a.Logger = c.seed, slog.New(logs)
			b.Access.Secret, b.Logger = c.own, slog.New(logs)
			join(t, a)
			ctx, cancel := context.WithTimeout(t.Context(), fail)
			defer cancel()
			_, err := member.Join(ctx, b)
			if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want the context's error and %q", err, c.want)
			}
		})
	}
}

// The dot is for the resolver only: the seed and the member of that name are the same.
func TestDialGetsTheDotOfASeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		join(t, n.Config("a.example:5000"))
		c := n.Config("b:5000", "A.example.:5000")
		var undotted atomic.Int32
		dial := c.Dial
		c.Dial = func(ctx context.Context, network, to string) (net.Conn, error) {
			if to != "a.example.:5000" {
				undotted.Add(1)
			}
			return dial(ctx, network, to)
		}
		b := join(t, c)
		pass(2 * fail)
		expect(t, b, "a.example:5000 joined")
		if undotted.Load() > 0 {
			t.Errorf("%d connections went to the name without its dot", undotted.Load())
		}
	})
}
