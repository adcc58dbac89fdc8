package member_test

import (
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"pgregory.net/rapid"

	"gossiprpc/gossipnode/member"
	"gossiprpc/internal/needs"
	_ "gossiprpc/internal/property"
)

// TestModel draws what operators do and what goes wrong, and checks the promises in world_test.go,
// majority_test.go and late_start_test.go. For a long search:
//
//	TEST_ALL=on go test ./gossipnode/member -run 'TestModel$' -rapid.checks 5000 -rapid.seed 1 -timeout 0
func TestModel(t *testing.T) {
	needs.Minutes(t)
	rapid.Check(t, func(rt *rapid.T) {
		p, cold, late := plans.Draw(rt, "plan"), coldStarts.Draw(rt, "cold start"), lateStarts.Draw(rt, "late start")
		if problems := slices.Concat(cold.run(t), late.run(t), p.run(t)); len(problems) > 0 {
			rt.Fatal(strings.Join(problems, "\n"))
		}
	})
}

// TestModelBriefly runs a few fixed plans of the model.
func TestModelBriefly(t *testing.T) {
	needs.Seconds(t)
	for seed := range 12 {
		p := plans.Example(seed)
		if problems := p.run(t); len(problems) > 0 {
			t.Errorf("%+v:\n%s", p, strings.Join(problems, "\n"))
		}
	}
}

// The last member's calls to its lost seeds stay unanswered, which must not prolong its probation. Whether they are
// pending at the wrong moment is a matter of chance, so the plan runs several times.
func TestTheLastMemberIsReady(t *testing.T) {
	needs.Seconds(t)
	p := plan{Members: 5, Seeds: []int{0, 1}, Links: "a third", RoundTrip: 315, Steps: []step{
		{"leave and return", 5, 3, 7300}, {"cut", 2, 8, 30}, {"lose most", 1, 1, 12000}, {"leave", 21, 12, 0},
	}}
	for range 10 {
		if problems := p.run(t); len(problems) > 0 {
			t.Fatal(strings.Join(problems, "\n"))
		}
	}
}

// Calls to a machine without power wait until it is back. Their gossip is then seconds old, and lists the dead as alive.
func TestAMemberWhoseMachineReturnsDoesNotBelieveOldGossip(t *testing.T) {
	needs.Seconds(t)
	for who := range needs.BySize(8, 40) {
		p := plan{Members: 9, Seeds: []int{service}, Links: "a third", RoundTrip: 185, Steps: []step{
			{"lose power", 7 + who/2, 4, 900}, {"start again", who, 9, 12000},
		}}
		if problems := p.run(t); len(problems) > 0 {
			t.Errorf("%+v:\n%s", p, strings.Join(problems, "\n"))
		}
	}
}

// An attempt to connect that began during an outage holds up the calls to that peer, until TCP repeats it.
func TestReadyAfterDroppedConnections(t *testing.T) {
	needs.Seconds(t)
	for who := 1; who < 20; who += len(dialErrors) { // each chooses errDropped, and another length
		for _, then := range []int{30, 900} {
			p := plan{Members: 3, Seeds: []int{0, 1}, Links: "one member", RoundTrip: 7, Steps: []step{
				{"set meta", 43, 9, then}, {"no new connections", who, 2, 7300},
			}}
			if problems := p.run(t); len(problems) > 0 {
				t.Errorf("%+v:\n%s", p, strings.Join(problems, "\n"))
			}
		}
	}
}

// A call that a cut has held up must not make the late answers to a roll call look prompt.
func TestForgetJustBeforeACutHeals(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for who := range needs.BySize(1, 12) {
		p := plan{Members: 11, Seeds: []int{0}, Links: "one member", RoundTrip: 28, Steps: []step{
			{"forget while cut off", 63 + 3*who, 12, 900},
		}}
		if problems := p.run(t); len(problems) > 0 {
			t.Errorf("%+v: %s", p, problems[0])
		}
	}
}

// Each relay makes a dead member's last heartbeat look younger. The path is a matter of chance, so the plan is repeated.
func TestADistantNewcomerListsNoDeadMember(t *testing.T) {
	needs.Minutes(t)
	needs.NoRaceDetector(t)
	p := plan{Members: 11, Seeds: []int{service}, Links: "all", RoundTrip: 399, Steps: []step{
		{"join", 6, 6, 250}, {"fail during a rollout", 1, 9, 30},
	}}
	for range 12 {
		if problems := p.run(t); len(problems) > 0 {
			t.Fatal(strings.Join(problems, "\n"))
		}
	}
}

// The first of two members may never get gossip that lists it. It must still accept summaries through the service.
func TestTwoDistantMembersComeToRest(t *testing.T) {
	needs.Seconds(t)
	for range 20 {
		for _, problem := range inWorld(t, 2, []int{service}, farFrom(372*time.Millisecond, 1), (*world).rest) {
			t.Fatal(problem)
		}
	}
}

// plan is one case of the model.
type plan struct {
	Members   int
	Seeds     []int
	Links     string // which links are long
	RoundTrip int    // of the long links, in milliseconds
	Proxy     string // a key of proxies, or empty
	Steps     []step
}

// step is one act. The field Who chooses its members, and Many their number. A pause of Then milliseconds follows.
type step struct {
	Act             string
	Who, Many, Then int
}

var plans = rapid.Custom(func(t *rapid.T) plan {
	steps := rapid.Custom(func(t *rapid.T) step {
		return step{
			Act: rapid.SampledFrom(actNames).Draw(t, "act"), Who: rapid.IntRange(0, 99).Draw(t, "who"),
			Many: rapid.IntRange(1, 12).Draw(t, "many"),
			Then: rapid.SampledFrom([]int{0, 30, 250, 900, 2100, 7300, 12000}).Draw(t, "then"),
		}
	})
	return plan{
		Members:   rapid.IntRange(2, 12).Draw(t, "members"),
		Seeds:     rapid.SampledFrom([][]int{{0}, {0, 1}, {service}}).Draw(t, "seeds"),
		Links:     rapid.SampledFrom([]string{"none", "one member", "a third", "any", "all"}).Draw(t, "links"),
		RoundTrip: 400 - rapid.IntRange(0, 399).Draw(t, "less than 400 ms"),
		Proxy:     rapid.SampledFrom(append(make([]string, 2*len(proxyNames)), proxyNames...)).Draw(t, "proxy"),
		Steps:     rapid.SliceOfN(steps, 1, 6).Draw(t, "steps"),
	}
})

func (p plan) roundTrip(a, b int) time.Duration {
	long := time.Duration(p.RoundTrip) * time.Millisecond
	switch {
	case p.Links == "any":
		return time.Millisecond + rand.New(rand.NewPCG(uint64(a), uint64(b))).N(long)
	case p.Links == "all", p.Links == "one member" && (a == 2 || b == 2),
		p.Links == "a third" && (a%3 == 1 || b%3 == 1):
		return long
	}
	return time.Millisecond
}

func (p plan) run(t *testing.T) []string {
	w := &world{seeds: p.Seeds, roundTrip: p.roundTrip, proxy: proxies[p.Proxy]}
	return w.run(t, p.Members, func(w *world) {
		defer w.watchReadiness(fail/4, bound(p.Members))()
		for _, s := range p.Steps {
			s.do(w)
			pass(time.Duration(s.Then) * time.Millisecond)
		}
		w.agree()
		w.rest()
		if cost := w.joinCost(); cost > w.limit(mostForAJoin) {
			w.errorf("a join costs each member %d bytes, want at most %d", cost, w.limit(mostForAJoin))
		}
		w.agree()
	})
}

// mostForAJoin has room for long links, over which a newcomer repeats its handshake until the first one has ended.
const mostForAJoin = 60_000

var actNames = []string{
	"join", "set meta", "leave", "leave and return", "drain", "restart", "start again", "crash", "lose power", "hang",
	"pause", "cut", "leave during a cut", "cut one way", "no new connections",
	"roll", "roll by force", "forget", "lose most", "restart while cut off", "nobody can call",
	"forget while cut off", "forget the dead", "forget the dead during a cut", "replace during a cut",
	"join through silent seeds", "join while nobody can call", "flap", "return in turn",
	"split in half", "split in parts", "fail during a rollout", "bad pods", "join behind bad links",
	"a stranger answers", "strip the identity",
}

// some returns up to most of the members.
func (s step) some(all []int, most int) []int {
	rand.New(rand.NewPCG(uint64(s.Who), 0)).Shuffle(len(all), func(i, k int) { all[i], all[k] = all[k], all[i] })
	return all[:max(0, min(s.Many, most, len(all)))]
}

// do does what operators do. They do not wait for the cluster, except before they end a seed: newcomers may know
// nobody else yet.
func (s step) do(w *world) {
	running := w.running()
	who := s.some(running, len(running)-1)
	ends := slices.Contains([]string{"leave", "leave and return", "drain", "restart"}, s.Act)
	if ends && slices.ContainsFunc(who, func(i int) bool { return w.slots[i].seed || w.seeds[0] == service }) {
		w.agree()
	}
	switch s.Act {
	case "join":
		for range min(s.Many, 4) {
			w.add()
		}
	case "join through silent seeds":
		w.agree()
		w.joinThrough(running[len(who)], 5*s.Many, s.Who)
	case "bad pods":
		s.badPods(w)
	case "strip the identity":
		w.strips.Store(true)
	case "set meta":
		w.setMeta(who...)
	case "leave":
		w.leave(who...)
	case "leave and return":
		w.leave(who...)
		for _, i := range who {
			w.start(i)
		}
	case "drain":
		w.agree()
		w.drain(who...)
	case "restart":
		for _, i := range who[:min(len(who), (len(running)-1)/2)] {
			w.setMeta(i)
			pass(time.Duration(s.Who) * time.Millisecond)
			w.crash(i)
			w.start(i)
		}
	case "roll":
		w.roll(w.leave, who[:min(len(who), 4)]...)
	case "roll by force":
		w.roll(w.crash, who[:min(len(who), 4)]...)
	case "forget":
		w.agree()
		w.impair(2*fail, running[:len(who)+1]...) // they may be alone for a moment, and then join anew
		w.forget(running[len(who)], who...)
		pass(2 * fail)
		w.agree()
	case "lose most":
		w.agree()
		if stay := s.some(running, (len(running)-1)/2); len(stay) > 0 {
			w.loseMost(stay, running[len(stay):], s.Who%2 == 0)
		}
	case "split in half":
		if len(running)%2 == 1 {
			running = append(running, w.add())
		}
		w.agree()
		w.healthy()
		for range 1 + s.Many%3 {
			w.split(running, 2, time.Duration(1+s.Who)*fail/8)
		}
	case "split in parts":
		w.agree()
		w.healthy()
		w.split(running, 2+s.Many, time.Duration(1+s.Who)*fail/8)
	case "start again":
		for i, slot := range w.slots {
			if slot.state != member.Joined && (slot.seed || i%2 == s.Who%2) {
				w.start(i)
			}
		}
	default:
		w.agree()
		pass(time.Duration(s.Then) * time.Millisecond)
		s.fault(w)
	}
}

// drain lets members change their metadata and leave at once. The others must get the last value.
func (w *world) drain(all ...int) {
	w.setMeta(all...)
	w.leave(all...)
	w.await(settle, func(of int, m member.Member) string {
		if slices.Contains(all, of) && m.Meta != w.slots[of].meta {
			return w.slots[of].meta
		}
		return ""
	})
}

// roll replaces members by others with new names, one at a time.
func (w *world) roll(end func(...int), all ...int) {
	for _, i := range all {
		w.add()
		w.agree()
		end(i)
	}
	w.agree()
}

// loseMost ends most members without Leave. The others must say so, call them seldom, and go on after Forget.
func (w *world) loseMost(stay, lost []int, power bool) {
	// A lost member's last heartbeat may be relayed late, and interrupt a cut-off before watchReadiness has seen it.
	w.impair(bound(len(stay)+len(lost)), stay...)
	stop := w.watchCutOff(stay)
	if power {
		each(w.Cut, lost...)
	}
	var ending sync.WaitGroup
	for _, i := range lost {
		ending.Go(func() { w.crash(i) })
	}
	ending.Wait()
	w.health(member.Health{CutOff: true, Hears: len(stay), Of: len(stay) + len(lost)}, stay...)
	pass(15 * fail)
	before := w.dials.Load()
	pass(10 * time.Second)
	if dials := int(w.dials.Load()-before) / len(stay); dials > 20 {
		w.errorf("a member that is cut off dials %d times in 10 s, want at most 20", dials)
	}
	stop()
	w.forget(stay[0], lost...)
	w.healthy()
	w.Heal()
}

// restartCutOff cuts a minority off, and restarts its members in turn if there are several. All must know that they
// are cut off.
func (w *world) restartCutOff(few []int, after time.Duration) {
	want := member.Health{CutOff: true, Hears: len(few), Of: len(w.running())}
	w.cutOff(few...)
	w.health(want, few...)
	pass(after)
	for _, i := range few {
		if len(few) > 1 {
			w.crash(i)
			w.start(i)
			w.excuse(time.Hour, i)
			w.health(want, few...)
		}
	}
	w.reunite(few...)
}

// shun drops all calls to a member, whose own calls are answered. It must say that it is cut off.
func (w *world) shun(i int, length time.Duration) {
	running := w.running()
	w.excuse(length+2*bound(len(running)), i)
	for _, peer := range running {
		w.CutOneWay(numbered(peer), numbered(i))
	}
	pass(length)
	w.health(member.Health{CutOff: true, Hears: 1, Of: len(running)}, i)
}

// joinThrough adds a member that has one running seed among many silent ones. Unless Join takes Fail, it must list all
// members.
func (w *world) joinThrough(seed, silent, position int) {
	usual := w.seeds
	w.seeds = nil
	for i := range silent {
		w.seeds = append(w.seeds, service+1+i)
		w.Cut(numbered(service + 1 + i))
	}
	w.seeds = slices.Insert(w.seeds, position%(silent+1), seed)
	w.locked(func() { w.slots[seed].seed = true })
	began := time.Now()
	if i := w.add(); alive(w.slots[i].cluster) < len(w.running()) && time.Since(began) < fail {
		w.errorf("after Join, %s lists only %v", numbered(i), w.slots[i].cluster.Members())
	}
	w.seeds = usual
	w.agree()
}

// joinShunned adds a member that nobody can call. It must not be ready.
func (w *world) joinShunned(length time.Duration) {
	i := len(w.slots)
	for _, peer := range w.running() {
		w.CutOneWay(numbered(peer), numbered(i))
	}
	w.excuse(length+bound(i), w.add())
	pass(length)
	if h := w.slots[i].cluster.Health(); h.Ready {
		w.errorf("nobody can call %s, which has %+v", numbered(i), h)
	}
}

// fault lets something go wrong with fewer than half of the members.
func (s step) fault(w *world) {
	running := w.running()
	who := s.some(running, (len(running)-1)/2)
	if len(who) == 0 {
		return
	}
	others, length := running[len(who):], time.Duration(1+s.Who%40)*time.Second
	switch s.Act {
	case "crash":
		w.crash(who...)
		w.found(who...)
	case "a stranger answers":
		w.replaceByStranger(who[0], strangers[strangerNames[s.Who%len(strangerNames)]], time.Duration(s.Many-1)*fail/10)
	case "lose power":
		each(w.Cut, who...)
		w.crash(who...)
		w.found(who...)
	case "hang":
		each(w.Pause, who...)
		w.dead(who...)
		w.found(who...)
		w.crash(who...)
		each(w.Resume, who...)
	case "pause":
		w.impair(4500*time.Millisecond, who[0])
		each(w.Pause, who[0])
		pass(4500 * time.Millisecond)
		each(w.Resume, who[0])
		pass(fail)
	case "cut":
		w.excuse(length, who...)
		each(w.Cut, who...)
		w.setMeta(others[0])
		pass(length)
	case "leave during a cut":
		w.excuse(length+5*fail, who[0])
		each(w.Cut, who[0])
		if len(running) > 3 {
			w.leave(others[0])
		}
		pass(length)
	case "cut one way":
		w.excuse(length+bound(len(running)), who[0])
		for _, peer := range others[:1+s.Who%len(others)] {
			ends := []string{numbered(who[0]), numbered(peer)}
			w.CutOneWay(ends[s.Many%2], ends[1-s.Many%2])
		}
		pass(length)
	case "restart while cut off":
		w.restartCutOff(who, length)
	case "forget while cut off":
		w.cutOff(who...)
		pass(time.Duration(s.Then) * time.Millisecond)
		w.forget(who[0], others[s.Many%2*s.Who%len(others):]...)
		pass([]time.Duration{fail / 4, fail, length}[s.Who%3]) // a cut shorter than a round trip may lose no call
		w.reunite(who...)
	case "forget the dead":
		w.forgetAmongNewcomers(others[0], who[0], min(s.Many, 4), length)
	case "forget the dead during a cut":
		if len(others) > len(who)+1 {
			w.forgetDuringCut([]int{who[0], others[1]}[s.Many%2], others[0], who, length)
		}
	case "replace during a cut":
		if len(running) >= 7 {
			w.replaceDuringCut(running[0], running[1], running[2], length)
		}
	case "nobody can call":
		w.shun(who[0], length)
	case "join while nobody can call":
		w.joinShunned(length)
	case "join behind bad links":
		w.joinBehindBadLinks(who)
	case "fail during a rollout":
		w.failInRollout(rolloutFaults[s.Who%len(rolloutFaults)], who, others, time.Duration(s.Who)*fail/200)
	case "flap":
		w.flap(who...)
	case "return in turn":
		w.returnInTurn(who, length, time.Duration(s.Many)*fail/20)
	case "no new connections":
		w.impair(length, running...)
		w.failDials(dialErrors[s.Who%len(dialErrors)])
		w.crash(who[0])
		pass(length)
		w.failDials(nil)
	default:
		panic(fmt.Sprint("unknown act ", s.Act))
	}
	w.Heal()
	w.agree()
}

// dialErrors are those of a name server that is away, a full conntrack table, and a firewall.
var dialErrors = []error{&net.DNSError{Err: "server misbehaving", IsTemporary: true}, errDropped, syscall.ECONNREFUSED}
