package member_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/authority"
	"gossiprpc/internal/needs"
)

// signed returns a certificate for host from the CA in the folder by.
func signed(t *testing.T, by, host string) member.Access {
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

// TestAccess checks that members with the same key, authority or cluster name talk to each other, and to
// no others.
func TestAccess(t *testing.T) {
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

// A pod that begins alone because its seed has other credentials would let a rollout go on.
func TestAPodWithOtherCredentialsIsNotReady(t *testing.T) {
	ours, theirs, key := t.TempDir(), t.TempDir(), member.NewSecret()
	kinds := map[string]func(t *testing.T, host string) member.Access{
		"nothing":     func(*testing.T, string) member.Access { return member.Access{} },
		"a key":       func(*testing.T, string) member.Access { return member.Access{Secret: key} },
		"another key": func(*testing.T, string) member.Access { return member.Access{Secret: member.NewSecret()} },
		"our CA":      func(t *testing.T, host string) member.Access { return signed(t, ours, host) },
		"their CA":    func(t *testing.T, host string) member.Access { return signed(t, theirs, host) },
		"their CA, and trusts ours too": func(t *testing.T, host string) member.Access {
			a, both := signed(t, theirs, host), filepath.Join(t.TempDir(), "both.pem")
			first, errFirst := os.ReadFile(a.CA)
			second, errSecond := os.ReadFile(signed(t, ours, host).CA)
			if err := errors.Join(errFirst, errSecond, os.WriteFile(both, append(first, second...), 0o600)); err != nil {
				t.Fatal(err)
			}
			a.CA = both
			return a
		},
	}
	for _, ofSeed := range []string{"nothing", "a key", "our CA"} {
		for ofPod := range kinds {
			for _, throughService := range []bool{false, true} {
				t.Run(fmt.Sprintf("seed: %s; pod: %s; service: %v", ofSeed, ofPod, throughService), func(t *testing.T) {
					if strings.Contains(ofSeed+ofPod, "CA") {
						needs.Seconds(t) // thousands of handshakes
					}
					synctest.Test(t, func(t *testing.T) {
						n := membertest.NewNetwork()
						seed, c := n.Config("a:5000"), n.Config("b:5000", "a:5000")
						seed.Access, c.Access = kinds[ofSeed](t, "a"), kinds[ofPod](t, "b")
						if throughService {
							viaService(&c, "a:5000")
						}
						warnings := warningsOf(&c)
						joinTogether(t, seed)
						pod := joinTogether(t, c)[0]
						joins := ofSeed == ofPod && (ofSeed != "our CA" || !throughService) // it lacks the service's name
						for range 20 {
							wantReady(t, joins, pod)
							pass(fail)
						}
						reason := regexp.MustCompile(`alone and not ready.*(the keys differ|tls: )`)
						if reason.MatchString(warnings()) == joins || (alive(pod) == 2) != joins {
							t.Errorf("the pod lists %v, and warns:\n%s", pod.Members(), warnings())
						}
					})
				})
			}
		}
	}
}

// The first pod's Service leads only to the pod itself. Only TCP shows that, so the test runs on loopback.
func TestAPodIsNotLockedOutByItsOwnCertificate(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	port := fmt.Sprint(":", needs.Port(t))
	dns.Set("alone.test", "127.0.0.1")
	wantReady(t, true, joinTogether(t, member.Config{
		Name: "127.0.0.1" + port, Seeds: []string{"alone.test." + port}, Access: signed(t, t.TempDir(), "127.0.0.1"),
	})...)
}

// The old pod's certificate lacks the Service's name. That says nothing about the new pod once the old one has left.
func TestARolloutRepairsACertificate(t *testing.T) {
	ca := t.TempDir()
	for _, exitTakes := range []time.Duration{0, fail / 10, 3 * fail} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			// The member at port stands for the old pod's port, which stays open until the process has ended.
			first, port, second := n.Config("a:5000"), n.Config("a:5001"), n.Config("b:5000")
			first.Access, second.Access = signed(t, ca, "a"), signed(t, ca, "b")
			port.Access = first.Access
			viaService(&second, port.Name)
			second.Seeds = append(second.Seeds, first.Name)
			old, pod := joinTogether(t, first, port), joinTogether(t, second)[0]
			pass(2 * fail)
			if err := old[0].Leave(t.Context()); err != nil {
				t.Fatal(err)
			}
			pass(exitTakes)
			crash(t, old[1])
			for range 20 {
				wantReady(t, true, pod)
				pass(fail / 2)
			}
		})
	}
}
