package member_test

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"testing/synctest"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/harness/backend/authority"
)

// TestAccess checks that members with the same key, authority or cluster name talk to each other, and to
// no others.
func TestAccess(t *testing.T) {
	signed := func(t *testing.T, by, host string) member.Access {
		ca, err := authority.Open(by)
		if err != nil {
			t.Fatal(err)
		}
		if err := ca.Issue(host, host); err != nil {
			t.Fatal(err)
		}
		return member.Access{
			Cert: filepath.Join(by, host+".pem"), Key: filepath.Join(by, host+"-key.pem"),
			CA: filepath.Join(by, authority.CAFile),
		}
	}
	secrets := map[string]string{}
	keyed := func(_ *testing.T, by, _ string) member.Access {
		secrets[by] = cmp.Or(secrets[by], member.NewSecret())
		return member.Access{Secret: secrets[by]}
	}
	for name, access := range map[string]func(t *testing.T, by, host string) member.Access{
		"certificates": signed,
		"secret":       keyed,
		"cluster":      func(_ *testing.T, by, _ string) member.Access { return member.Access{Cluster: filepath.Base(by)} },
	} {
		t.Run(name, func(t *testing.T) {
			ours, theirs := t.TempDir(), t.TempDir()
			synctest.Test(t, func(t *testing.T) {
				n := membertest.NewNetwork()
				with := func(c member.Config, a member.Access) member.Config {
					c.Access, c.Logger = a, slog.New(slog.DiscardHandler)
					return c
				}
				join(t, with(n.Config("a:5000"), access(t, ours, "a")))
				join(t, with(n.Config("b:5000", "a:5000"), access(t, ours, "b")))
				ctx, cancel := context.WithTimeout(t.Context(), 2*fail)
				defer cancel()
				_, err := member.Join(ctx, with(n.Config("c:5000", "a:5000"), access(t, theirs, "c")))
				if !errors.Is(err, context.DeadlineExceeded) {
					t.Errorf("a stranger joined: %v", err)
				}
			})
		})
	}
}
