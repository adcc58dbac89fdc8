package member_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// detour is a network of eight calm members in which a rule leads calls elsewhere, or ends them with an error.
type detour struct {
	*membertest.Network
	all   []*member.Cluster
	rule  atomic.Pointer[func(from, to string) (string, error)]
	bytes atomic.Int64
}

var errDropped = errors.New("dropped")

func newDetour(t *testing.T) *detour {
	d := &detour{Network: membertest.NewNetwork()}
	d.rule.Store(new(func(_, to string) (string, error) { return to, nil }))
	for i := range 8 {
		c := d.Config(numbered(i), numbered(0))
		dial := c.Dial
		c.Meta = "first"
		c.Dial = func(ctx context.Context, network, to string) (net.Conn, error) {
			to, err := (*d.rule.Load())(c.Name, to)
			if errors.Is(err, errDropped) {
				<-ctx.Done()
				err = ctx.Err()
			}
			if err != nil {
				return nil, err
			}
			conn, err := dial(ctx, network, to)
			return tallied{conn, &d.bytes}, err
		}
		d.all = append(d.all, join(t, c))
	}
	pass(10 * fail)
	for _, c := range d.all {
		told(c)
	}
	return d
}

type tallied struct {
	net.Conn
	bytes *atomic.Int64
}

func (c tallied) Write(p []byte) (int, error) {
	c.bytes.Add(int64(len(p)))
	return c.Conn.Write(p)
}

// fail ends the chosen calls with err, and breaks the connections of one member.
func (d *detour) fail(of int, err error, chosen func(from, to string) bool) {
	d.rule.Store(new(func(from, to string) (string, error) {
		if chosen(from, to) {
			return "", err
		}
		return to, nil
	}))
	d.Cut(numbered(of))
	d.Heal()
}

// found checks that the first three members hold a member failed after a time.
func (d *detour) found(t *testing.T, victim int, after time.Duration) {
	t.Helper()
	pass(after)
	for _, c := range d.all[:3] {
		if state := stateOf(c, numbered(victim)); state != member.Failed {
			t.Errorf("after %v %s has %s as %v", after, c.Name(), numbered(victim), state)
		}
	}
}

func TestDeathBehindAMuteWatcher(t *testing.T) {
	for _, err := range []error{errDropped, syscall.ECONNREFUSED} {
		synctest.Test(t, func(t *testing.T) {
			d := newDetour(t)
			d.fail(4, err, func(from, _ string) bool { return from == numbered(4) })
			pass(time.Minute)
			crash(t, d.all[5])
			d.found(t, 5, 6*time.Second)
		})
	}
}

func TestNameLeadsToAnotherMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDetour(t)
		crash(t, d.all[4])
		d.rule.Store(new(func(_, to string) (string, error) {
			return strings.Replace(to, numbered(4), numbered(7), 1), nil
		}))
		d.found(t, 4, 6*time.Second)
	})
}

// A new process listens at the address of a dead member. It must not answer for that member, whether or not its own
// name can be called, and whatever its seeds are.
func TestNewcomerAtTheAddressOfADeadMember(t *testing.T) {
	needs.Seconds(t)
	const newcomer, victim = "new:5000", 4
	for _, nameErr := range append([]error{nil}, nameErrors...) {
		for _, seeds := range [][]string{nil, {numbered(0)}, {numbered(victim)}, {numbered(victim), numbered(0)}} {
			t.Run(fmt.Sprintf("%v, seeds %v", nameErr, seeds), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					d := newDetour(t)
					crash(t, d.all[victim])
					d.rule.Store(new(func(_, to string) (string, error) {
						if to == newcomer {
							return to, nameErr
						}
						return strings.Replace(to, numbered(victim), newcomer, 1), nil
					}))
					c := d.Config(newcomer, seeds...)
					c.MayBeginAlone = true
					pod := join(t, c)
					d.found(t, victim, 8*time.Second)
					pass(10 * fail)
					d.found(t, victim, 0)
					if h := pod.Health(); h.Ready != (nameErr == nil) {
						t.Errorf("the newcomer has %+v, and calls to its name end with %v", h, nameErr)
					}
				})
			})
		}
	}
}

func TestHalfOfTheMachinesLosePower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDetour(t)
		for _, c := range d.all[3:7] {
			d.Cut(c.Name())
		}
		d.found(t, 3, 8*time.Second)
		d.found(t, 6, 0)
	})
}

func TestBadLinkCostsLittle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDetour(t)
		spent := func() int64 {
			before := d.bytes.Load()
			pass(3 * time.Minute)
			return d.bytes.Load() - before
		}
		usual := spent()
		d.fail(4, errDropped, func(from, to string) bool {
			return from == numbered(4) && to == numbered(5) || from == numbered(5) && to == numbered(4)
		})
		if now := spent(); now > 4*usual {
			t.Errorf("the members send %d bytes, want at most four times %d", now, usual)
		}
		for _, c := range d.all {
			expect(t, c)
		}
		if err := d.all[4].SetMeta("draining"); err != nil {
			t.Fatal(err)
		}
		pass(5 * fail)
		expect(t, d.all[5], numbered(4)+" updated") // by way of another member
		crash(t, d.all[5])
		d.found(t, 5, 6*time.Second)
	})
}

func TestOnlyARefusalIsACrash(t *testing.T) {
	for _, err := range []error{
		os.NewSyscallError("connect", syscall.EHOSTUNREACH),
		&net.DNSError{Err: "no such host", IsNotFound: true},
		&net.DNSError{Err: "read: connection refused"},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := newDetour(t)
			d.fail(4, err, func(from, to string) bool { return from == numbered(4) || to == numbered(4) })
			pass(5 * time.Second)
			if state := stateOf(d.all[0], numbered(4)); state != member.Suspected {
				t.Errorf("%v: %v, want suspected", err, state)
			}
			d.found(t, 4, 5*time.Second)
		})
	}
}

func TestPauseAndPowerAreToldApart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDetour(t)
		forgiven := func(what string, begin, end func(), length time.Duration) {
			begin()
			for step := range 200 {
				if step == 100 {
					end()
				}
				if pass(length / 100); stateOf(d.all[3], numbered(4)) == member.Failed {
					t.Fatalf("%s gives a verdict", what)
				}
			}
			if pass(10 * fail); !d.all[3].Members()[4].Alive() {
				t.Errorf("after %s: %v", what, stateOf(d.all[3], numbered(4)))
			}
		}
		forgiven("a pause of 5 s", func() { d.Pause(numbered(4)) }, func() { d.Resume(numbered(4)) }, 5*time.Second)
		forgiven("a cut of 2 s", func() { d.Cut(numbered(4)) }, d.Heal, 2*time.Second)
		d.Cut(numbered(5))
		d.found(t, 5, 5500*time.Millisecond)
		d.Pause(numbered(6))
		d.found(t, 6, 12*time.Second)
	})
}

// A member that is away for half of the time returns later each time, and then stays failed.
func TestFlappingMemberStaysFailed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDetour(t)
		var verdicts int
		for range 6 {
			before := stateOf(d.all[0], numbered(4))
			d.Cut(numbered(4))
			if pass(10 * time.Second); before != member.Failed {
				verdicts++
			}
			d.Heal()
			pass(10 * time.Second)
		}
		if pass(time.Minute); verdicts < 2 || verdicts > 3 || stateOf(d.all[0], numbered(4)) != member.Returned {
			t.Errorf("%d verdicts, want 2 or 3; in the end %v", verdicts, stateOf(d.all[0], numbered(4)))
		}
	})
}

func TestLeaveDoesNotWaitForASilentMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDetour(t)
		d.Cut(numbered(5))
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		if err := d.all[7].Leave(ctx); err != nil || stateOf(d.all[0], numbered(7)) != member.Left {
			t.Errorf("Leave returns %v, and the member is %v", err, stateOf(d.all[0], numbered(7)))
		}
	})
}

func TestSetMeta(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDetour(t)
		owner := d.all[4]
		sees := func(c *member.Cluster, want string) {
			t.Helper()
			if got := c.Members()[4]; got.Meta != want || !got.Alive() {
				t.Errorf("%s has %+v, want %q", c.Name(), got, want)
			}
		}
		if err := owner.SetMeta(strings.Repeat("x", member.MaxMeta+1)); err == nil {
			t.Error("too long metadata is taken")
		}
		d.Cut(numbered(1))
		if err := owner.SetMeta("draining"); err != nil {
			t.Fatal(err)
		}
		pass(fail / 4)
		expect(t, d.all[0], numbered(4)+" updated")
		pass(5 * fail)
		d.Heal()
		newcomer := join(t, d.Config(numbered(8), numbered(0)))
		pass(5 * fail)
		for _, c := range append(d.all, newcomer) {
			sees(c, "draining")
		}
		crash(t, owner)
		if owner.SetMeta("late") == nil {
			t.Error("a member that has ended takes metadata")
		}
		again := d.Config(numbered(4), numbered(0))
		again.Meta = "second"
		join(t, again)
		pass(2 * fail)
		sees(d.all[0], "second")
	})
}

func TestSeedWithoutAHost(t *testing.T) {
	err := member.Config{Name: "a:5000", Seeds: []string{"0.0.0.0:5000"}}.Validate()
	if err == nil || !strings.Contains(err.Error(), `Seeds[0]: "0.0.0.0:5000" names no host`) {
		t.Errorf("error %v", err)
	}
}
