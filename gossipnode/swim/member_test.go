package swim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
)

// bench is one member, a, and the time. The test plays the other members.
type bench struct {
	*Member
	t   *testing.T
	now time.Time
}

func newBench(t *testing.T, members string, lifeguard bool) *bench {
	t.Helper()
	var all []gossip.Address
	for name := range strings.FieldsSeq(members) {
		all = append(all, gossip.Address(name))
	}
	c := DefaultConfig("a", all)
	c.Lifeguard = lifeguard
	m, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	return &bench{m, t, time.Unix(0, 0)}
}

// pass lets time pass, and returns the effects as a text with the milliseconds at which they came.
func (b *bench) pass(d time.Duration) string {
	var all []string
	end := b.now.Add(d)
	for !b.Deadline().After(end) {
		if b.Deadline().After(b.now) {
			b.now = b.Deadline()
		}
		for _, e := range b.Step(b.now, Tick{}) {
			all = append(all, fmt.Sprintf("%d %s", b.now.UnixMilli(), shown(e)))
		}
	}
	b.now = end
	return strings.Join(all, "; ")
}

// hear hands a message to the member.
func (b *bench) hear(from gossip.Address, m Message) string {
	return shownAll(b.Step(b.now, Receive{from, m}))
}

// calm lets the member tell its news until it has none.
func (b *bench) calm() {
	for len(b.news) > 0 {
		b.hear("c", Message{Type: Ping})
	}
}

func shownAll(effects []Effect) string {
	var all []string
	for _, e := range effects {
		all = append(all, shown(e))
	}
	return strings.Join(all, "; ")
}

func shown(e Effect) string {
	switch e := e.(type) {
	case Changed:
		return fmt.Sprintf("%s is %s", e.Peer, e.Now)
	case Forgotten:
		return fmt.Sprintf("%s is forgotten", e.Peer)
	}
	s := e.(Send)
	text := fmt.Sprintf("%s %d to %s", s.Message.Type, s.Message.Number, s.To)
	if s.Message.Target != "" {
		text += " about " + string(s.Message.Target)
	}
	for _, u := range s.Message.Updates {
		text += fmt.Sprintf(", %s %s %d", u.Member, u.Status, u.Incarnation)
	}
	return text
}

func (b *bench) want(got, want string) {
	b.t.Helper()
	if got != want {
		b.t.Errorf("at %d ms:\n got %s\nwant %s", b.now.UnixMilli(), got, want)
	}
}

// TestSilentMember follows the probes of a member that never answers, until it is declared dead.
func TestSilentMember(t *testing.T) {
	b := newBench(t, "a b c", false)
	b.want(b.pass(0), "0 ping 1 to b")
	b.want(b.pass(600*time.Millisecond), "500 ping-req 1 to c about b")
	b.want(b.hear("c", Message{Type: Nack, Number: 1}), "")
	b.want(b.pass(400*time.Millisecond), "1000 b is suspect; 1000 ping 2 to c, b suspect 0")
	b.want(b.hear("c", Message{Type: Ack, Number: 2}), "")
	got := b.pass(5 * time.Second)
	if !strings.Contains(got, "6000 b is dead") {
		t.Errorf("b had no 5 s to answer: %s", got)
	}
}

func TestAnswers(t *testing.T) {
	b := newBench(t, "a b c", true)
	b.want(b.hear("b", Message{Type: Ping, Number: 7}), "ping-ack 7 to b")
	b.want(b.hear("stranger", Message{Type: Ping, Number: 7}), "")
	b.want(b.hear("b", Message{Type: PingRequest, Number: 8, Target: "c"}), "ping 1 to c")
	b.want(b.hear("c", Message{Type: Ack, Number: 1}), "ping-ack 8 to b")
	b.want(b.hear("c", Message{Type: Ack, Number: 1}), "")
	b.want(b.hear("b", Message{Type: PingRequest, Number: 9, Target: "c"}), "ping 2 to c")
	if got := b.pass(400 * time.Millisecond); !strings.Contains(got, "400 ping-nack 9 to b") {
		t.Errorf("b does not learn that its request arrived: %s", got)
	}
}

// TestRefute checks that a member which is suspected says that it lives, and doubts its own health.
func TestRefute(t *testing.T) {
	b := newBench(t, "a b c", true)
	suspected := Message{Type: Ping, Number: 1, Updates: []Update{{Member: "a", Status: Suspect, Incarnation: 3, From: "c"}}}
	b.want(b.hear("b", suspected), "ping-ack 1 to b, a alive 4")
	b.want(b.hear("b", suspected), "ping-ack 1 to b, a alive 4")
	if b.Health() != 2 {
		t.Errorf("health %d after one suspicion, want 2", b.Health())
	}
	for range b.config.repeats(3) {
		b.hear("b", Message{Type: Ping, Number: 2})
	}
	b.want(b.hear("b", Message{Type: Ping, Number: 3}), "ping-ack 3 to b")
	b.want(b.hear("b", suspected), "ping-ack 1 to b, a alive 4")
}

// TestBuddy checks that a suspected member hears of it in every message that it gets.
func TestBuddy(t *testing.T) {
	for lifeguard, want := range map[bool]string{false: "ping-ack 9 to b", true: "ping-ack 9 to b, b suspect 0"} {
		b := newBench(t, "a b c", lifeguard)
		b.hear("c", Message{Type: Ack, Updates: []Update{{Member: "b", Status: Suspect, From: "c"}}})
		for range b.config.repeats(3) {
			b.hear("c", Message{Type: Ping})
		}
		b.want(b.hear("b", Message{Type: Ping, Number: 9}), want)
	}
}

// TestConfirmations checks Lifeguard's formula for the time that a suspected member has: 6, 3.5, 2.04
// and 1 times the shortest one, which is 5 periods for up to ten members.
func TestConfirmations(t *testing.T) {
	b := newBench(t, "a b c d e f", true)
	for i, want := range []time.Duration{30 * time.Second, 17500 * time.Millisecond, 10188 * time.Millisecond, 5 * time.Second, 5 * time.Second} {
		from := gossip.Address("cdefb"[i : i+1])
		for range 2 { // a repeated confirmation does not count
			b.hear(from, Message{Type: Ack, Updates: []Update{{Member: "b", Status: Suspect, From: from}}})
		}
		got := b.ends(b.peers["b"].suspicion).Sub(b.now)
		if got.Round(time.Millisecond) != want {
			t.Errorf("%d confirmations: %v, want %v", i, got, want)
		}
	}
}

// TestSmallGroup checks that among three members the only possible confirmation counts like three in a large
// group.
func TestSmallGroup(t *testing.T) {
	b := newBench(t, "a b c", true)
	for i, want := range []time.Duration{30 * time.Second, 5 * time.Second} {
		from := gossip.Address("ca"[i : i+1])
		b.hear("c", Message{Type: Ack, Updates: []Update{{Member: "b", Status: Suspect, From: from}}})
		if got := b.ends(b.peers["b"].suspicion).Sub(b.now); got != want {
			t.Errorf("%d confirmations: %v, want %v", i, got, want)
		}
	}
}

// TestHealth checks that a member which gets no answers at all probes more slowly.
func TestHealth(t *testing.T) {
	pings := func(lifeguard bool) int {
		return strings.Count(newBench(t, "a b c d e f", lifeguard).pass(time.Minute), "ping 1")
	}
	b := newBench(t, "a b c d e f", true)
	b.pass(time.Minute)
	if b.Health() != worst+1 {
		t.Errorf("health %d, want %d", b.Health(), worst+1)
	}
	if with, without := pings(true), pings(false); with >= without {
		t.Errorf("%d pings with Lifeguard, %d without", with, without)
	}
}

// TestOrderOfUpdates checks that members hold the same view, in whatever order the updates arrive. The
// view is that of the highest incarnation, and of its worst status.
func TestOrderOfUpdates(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		updates := make([]Update, 1+r.IntN(8))
		for i := range updates {
			updates[i] = Update{Member: "b", Status: Status(r.IntN(3)), Incarnation: uint64(r.IntN(4)), From: "c"}
		}
		want := slices.MaxFunc(append(updates, Update{}), func(x, y Update) int {
			return int(x.Incarnation*3+uint64(x.Status)) - int(y.Incarnation*3+uint64(y.Status))
		})
		b := newBench(t, "a b c", seed%2 == 0)
		b.hear("c", Message{Type: Ack, Updates: updates})
		if p := b.peers["b"]; p.status != want.Status || p.incarnation != want.Incarnation {
			t.Errorf("seed %d: %v gives %v %d", seed, updates, p.status, p.incarnation)
		}
	}
}

// TestJoin checks that a member takes in new ones, and tells them who is not alive.
func TestJoin(t *testing.T) {
	b := newBench(t, "a b c", false)
	b.want(b.hear("c", Message{Type: Ack, Updates: []Update{{Member: "b", Status: Dead}}}), "b is dead")
	for range b.config.repeats(3) {
		b.hear("c", Message{Type: Ping})
	}
	b.want(b.hear("d", Message{Type: Ping, Number: 1}), "")
	b.Step(b.now, Join{[]gossip.Address{"d", "a"}})
	b.want(b.hear("d", Message{Type: Ping, Number: 1}), "ping-ack 1 to d, b dead 0")
	if got := b.pass(10 * time.Second); !strings.Contains(got, " to d") || strings.Contains(got, " to a") {
		t.Errorf("d is not pinged, or a pings itself: %s", got)
	}
}

// TestRetry checks that a member which is considered dead is pinged only on request, and hears of it.
func TestRetry(t *testing.T) {
	b := newBench(t, "a b", false)
	retry := func(strangers ...gossip.Address) string { return shownAll(b.Step(b.now, Retry{strangers})) }
	b.want(retry(), "")
	b.hear("b", Message{Type: Ack, Updates: []Update{{Member: "b", Status: Dead}}})
	b.want(b.pass(10*time.Second), "")
	b.want(retry(), "ping 1 to b, b dead 0, b dead 0")
	b.want(b.hear("b", Message{Type: Ack, Number: 1, Updates: []Update{{Member: "b", Incarnation: 1}}}), "b is alive")
	b.want(retry("x"), "ping 2 to x, b alive 1")
}

// TestForget checks that a member tells newcomers of a dead one for half an hour, and forgets it after an hour.
func TestForget(t *testing.T) {
	b := newBench(t, "a b c", false)
	b.config.Forget = time.Hour
	tells := func(newcomer gossip.Address) bool {
		b.Step(b.now, Join{[]gossip.Address{newcomer}})
		defer b.calm()
		return strings.Contains(b.hear(newcomer, Message{Type: Ping}), "b dead 0")
	}
	b.want(b.hear("c", Message{Type: Ack, Updates: []Update{{Member: "b", Status: Dead}}}), "b is dead")
	b.calm()
	for _, c := range []struct {
		minute int64
		told   bool
		now    string
	}{{29, true, ""}, {31, false, ""}, {59, false, ""}, {60, false, "b is forgotten"}} {
		b.now = time.Unix(c.minute*60, 0)
		if got := shownAll(b.Step(b.now, Tick{})); strings.Contains(got, "forgotten") != (c.now != "") || !strings.Contains(got, c.now) {
			t.Errorf("minute %d: %s, want %q", c.minute, got, c.now)
		}
		if told := tells(gossip.Address(fmt.Sprintf("new%d", c.minute))); told != c.told {
			t.Errorf("minute %d: a newcomer hears of the death: %t", c.minute, told)
		}
	}
}

// TestHearsayOfTheDead checks that a member does not tell newcomers of a dead one that it has never met. They
// would tell the next ones, and nobody could forget it.
func TestHearsayOfTheDead(t *testing.T) {
	b := newBench(t, "a c", false)
	b.Step(b.now, Join{[]gossip.Address{"b"}})
	b.want(b.hear("c", Message{Type: Ack, Updates: []Update{{Member: "b", Status: Dead, Incarnation: 7}}}), "b is dead")
	b.calm()
	b.Step(b.now, Join{[]gossip.Address{"d"}})
	b.want(b.hear("d", Message{Type: Ping, Number: 1}), "ping-ack 1 to d")
}

// TestLeave checks what a member says when it leaves, and that nobody declares it dead then.
func TestLeave(t *testing.T) {
	b := newBench(t, "a b", false)
	b.want(shownAll(b.Step(b.now, Leave{})), "ping-ack 0 to b, a left 0")

	b = newBench(t, "a b c", false)
	b.want(b.hear("b", Message{Type: Ack, Updates: []Update{{Member: "b", Status: Left}}}), "b is left")
	b.want(b.hear("c", Message{Type: Ack, Updates: []Update{{Member: "b", Status: Dead}}}), "")
	if got := shownAll(b.Step(b.now, Retry{})) + b.pass(3*time.Second); strings.Contains(got, " to b") {
		t.Errorf("b has left, and is pinged: %s", got)
	}
	b.want(b.hear("b", Message{Type: Ack, Updates: []Update{{Member: "b", Incarnation: 1}}}), "b is alive")
}

func TestValidate(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"no own address": func(c *Config) { c.Self = "" },
		"period 0s":      func(c *Config) { c.Period = 0 },
		"timeout 1s":     func(c *Config) { c.Timeout = c.Period },
		"pings -1":       func(c *Config) { c.Indirect = -1 },
		"suspicion 0":    func(c *Config) { c.Suspicion = 0 },
		"repeat 0":       func(c *Config) { c.Repeat = 0 },
		"forget -1s":     func(c *Config) { c.Forget = -time.Second },
	} {
		c := DefaultConfig("a", nil)
		change(&c)
		if _, err := New(c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}
