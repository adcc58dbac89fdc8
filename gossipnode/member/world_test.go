package member_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/bits"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
)

// world is a cluster with the default settings, and the truth about it. Its members have numbers from 0. Its methods
// act as operators and faults do, and check the library's promises.
type world struct {
	*membertest.Network
	seeds     []int
	roundTrip func(a, b int) time.Duration
	proxy     proxy        // nil: none
	secret    string       // the key of all members; empty: none
	log       slog.Handler // nil: logs
	strips    atomic.Bool  // a proxy removes the identity from all answers
	began     time.Time
	bytes     atomic.Int64 // of calls and answers
	dials     atomic.Int64
	readers   sync.WaitGroup
	draw      func(n int) int // chooses the pod that the service leads to

	mu       sync.Mutex
	slots    []*slot
	dialErr  error    // ends all new connections, if set
	unspoken []string // names that no call may contain
	majority []int    // members that must not get Left or Failed about each other, whatever is excused
	problems []string
}

// slot is the truth about one name.
type slot struct {
	cluster *member.Cluster
	state   member.State // Joined, Failed or Left
	meta    string
	former  []string  // the values that it had before, each until metaAt at the latest
	metaAt  time.Time // when meta was set
	excused time.Time // until when verdicts about it, or by it, may be wrong
	ended   time.Time // when its last process ended; zero while one runs
	seed    bool      // some process has had it as a seed
	dials   int       // attempts to connect to it
	lives   int       // its processes, and how often the others were told to forget it

	nameErr error // ends the connections to its name, if set
	// bad is set while a process runs in spite of nameErr. Starting that process leaves state as it is.
	bad bool
	// badSince is when that process started. Earlier events are about its predecessor, even if they arrive later.
	badSince time.Time

	impaired time.Time      // until when its readiness is not checked
	events   []member.Event // that its processes have got
}

// service is a seed that is no member. Its name leads to any running member, also to the caller.
const service = 9999

// logs gets the lines of all members. Replace it to see why a case fails.
var logs = slog.DiscardHandler

// settle is how long a cluster may take to agree after a change. It includes the longest hold of a failed member.
const settle = time.Minute

// inWorld calls run in a settled cluster in virtual time, and returns the promises that were broken.
func inWorld(t *testing.T, count int, seeds []int, roundTrip func(a, b int) time.Duration, run func(*world)) []string {
	t.Helper()
	return (&world{seeds: seeds, roundTrip: roundTrip}).run(t, count, run)
}

// run is inWorld for a world with further settings.
func (w *world) run(t *testing.T, count int, run func(*world)) []string {
	t.Helper()
	synctest.Test(t, func(*testing.T) {
		w.Network, w.began, w.draw = membertest.NewNetwork(), time.Now(), seeded(count)
		for range count {
			w.add()
			pass(37 * time.Millisecond)
		}
		w.agree()
		run(w)
		for i, s := range w.slots {
			w.Resume(numbered(i))
			_ = s.cluster.Close() // Leave has returned the same error
		}
		w.readers.Wait()
	})
	return w.problems
}

// seeded returns a function that draws a number below n. It is safe for concurrent use.
func seeded(seed int) func(n int) int {
	var mu sync.Mutex
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	return func(n int) int {
		mu.Lock()
		defer mu.Unlock()
		return random.IntN(n)
	}
}

// near is the round trip of a local network.
func near(_, _ int) time.Duration { return time.Millisecond }

// farFrom returns round trips of d to the members in far.
func farFrom(d time.Duration, far ...int) func(a, b int) time.Duration {
	return func(a, b int) time.Duration {
		if slices.Contains(far, a) || slices.Contains(far, b) {
			return d
		}
		return time.Millisecond
	}
}

func (w *world) longestRoundTrip() (longest time.Duration) {
	for _, i := range w.running() {
		for k := range i {
			longest = max(longest, w.roundTrip(k, i))
		}
	}
	return longest
}

// bound is the bound in docs/LIBRARY.md.
func bound(members int) time.Duration {
	return 6*fail + time.Duration(members+2*bits.Len(uint(members-1)))*200*time.Millisecond
}

// locked calls f, which may use the slots.
func (w *world) locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (w *world) errorf(format string, args ...any) {
	w.locked(func() {
		w.problems = append(w.problems, fmt.Sprintf("at %v: ", time.Since(w.began))+fmt.Sprintf(format, args...))
	})
}

// running returns the members whose process runs.
func (w *world) running() (all []int) {
	for i, s := range w.slots {
		if s.state == member.Joined {
			all = append(all, i)
		}
	}
	return all
}

// pods returns the members and the bad pods that the service leads to.
func (w *world) pods() (all []int) {
	for i, s := range w.slots {
		if s.state == member.Joined || s.bad {
			all = append(all, i)
		}
	}
	return all
}

// add starts a member with a new name, and returns its number.
func (w *world) add() int {
	i := w.addSlot()
	w.start(i)
	return i
}

// addSlot adds a name, and returns its number.
func (w *world) addSlot() int {
	i := len(w.slots)
	w.locked(func() { w.slots = append(w.slots, &slot{seed: slices.Contains(w.seeds, i)}) })
	for k := range i {
		w.Delay(numbered(i), numbered(k), w.roundTrip(k, i))
	}
	return i
}

// name returns the name by which the members know member i. The network knows it as numbered(i). Behind a proxy the
// names are long, so that even a small cluster compresses its gossip.
func (w *world) name(i int) string {
	if w.proxy == nil {
		return numbered(i)
	}
	return strings.Replace(numbered(i), ":", strings.Repeat(".example", 28)+":", 1)
}

// start starts a process. If no seed runs, a member that is no seed also joins through a running one.
func (w *world) start(i int) {
	c, running := w.Config(numbered(i)), w.running()
	c.Name, c.Access.Secret = w.name(i), w.secret
	for _, seed := range w.seeds {
		c.Seeds = append(c.Seeds, w.name(seed))
	}
	endedBefore := map[string]time.Time{}
	w.locked(func() {
		w.slots[i].lives++
		w.slots[i].ended = time.Time{}
		for k, s := range w.slots {
			if time.Since(s.ended) >= fail { // a more recent heartbeat counts as a sign of life
				endedBefore[w.name(k)] = s.ended
			}
		}
	})
	runs := func(seed int) bool { return seed == i || seed == service || slices.Contains(running, seed) }
	if !slices.ContainsFunc(w.seeds, runs) {
		c.Seeds = append(c.Seeds, w.name(running[0]))
		w.locked(func() { w.slots[running[0]].seed = true })
	}
	c.MayBeginAlone, c.Logger, c.Dial = true, slog.New(cmp.Or(w.log, logs)), w.dialer(c.Dial)
	c.Meta = w.nextMeta(i)
	cluster, err := member.Join(context.Background(), c)
	if err != nil {
		panic(err) // the settings are valid, and the member may begin alone
	}
	s := w.slots[i]
	w.locked(func() {
		if s.state == member.Failed {
			s.excused = time.Now().Add(settle)
		}
		if s.cluster, s.bad = cluster, s.nameErr != nil; !s.bad {
			s.state = member.Joined
		}
	})
	w.readers.Go(func() {
		known := map[string]bool{}
		for e := range cluster.Events() {
			w.judge(i, e, known[e.Name], endedBefore[e.Name])
			known[e.Name] = true
		}
	})
}

func namesOf(all []int) (names []string) {
	for _, i := range all {
		names = append(names, numbered(i))
	}
	return names
}

func numberOf(name string) (i int) {
	if _, err := fmt.Sscanf(name, "m%d", &i); err != nil {
		panic(err)
	}
	return i
}

func (w *world) dialer(dial func(context.Context, string, string) (net.Conn, error),
) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, to string) (conn net.Conn, err error) {
		w.dials.Add(1)
		outage := w.outage(ctx)
		w.locked(func() {
			i := numberOf(to)
			if err = outage; i < len(w.slots) {
				err = cmp.Or(err, w.slots[i].nameErr)
			}
			if pods := w.pods(); i == service && len(pods) > 0 {
				i = pods[w.draw(len(pods))]
			}
			if to = numbered(i); i < len(w.slots) {
				w.slots[i].dials++
			}
		})
		if err == errDropped { //nolint:errorlint // it is never wrapped
			<-ctx.Done()
			return nil, ctx.Err()
		}
		if err == nil {
			conn, err = dial(ctx, network, to)
		}
		if err != nil {
			return nil, err
		}
		return tapped{w.through(conn), w}, nil
	}
}

// outage returns the error that [world.failDials] has set. A dropped attempt is repeated after 1 s, and then after twice
// as long each time, as TCP does (RFC 6298).
func (w *world) outage(ctx context.Context) (err error) {
	for timeout := time.Second; ; timeout *= 2 {
		if w.locked(func() { err = w.dialErr }); !errors.Is(err, errDropped) {
			return err
		}
		select {
		case <-time.After(timeout):
		case <-ctx.Done():
			return err
		}
	}
}

// tapped is the caller's end of a connection.
type tapped struct {
	net.Conn
	w *world
}

func (c tapped) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.w.bytes.Add(int64(n))
	if c.w.strips.Load() {
		copy(p, bytes.ReplaceAll(p[:n], []byte("\r\nBy: "), []byte("\r\nNo: ")))
	}
	return n, err
}

func (c tapped) Write(p []byte) (int, error) {
	c.w.bytes.Add(int64(len(p)))
	var spoken string
	c.w.locked(func() {
		if i := slices.IndexFunc(c.w.unspoken, func(name string) bool { return bytes.Contains(p, []byte(name)) }); i >= 0 {
			spoken, c.w.unspoken = c.w.unspoken[i], nil
		}
	})
	if spoken != "" {
		c.w.errorf("%s still gossips about %s", c.LocalAddr(), spoken)
	}
	return c.Conn.Write(p)
}

// judge checks an event that member i has got. known says that it has had others about that name. ended is
// the name's slot.ended at the start of member i, if that was at least Fail earlier.
func (w *world) judge(i int, e member.Event, known bool, ended time.Time) {
	var by, of slot
	var inMajority bool
	w.locked(func() {
		by, of = *w.slots[i], *w.slots[numberOf(e.Name)]
		inMajority = slices.Contains(w.majority, i) && slices.Contains(w.majority, numberOf(e.Name))
		w.slots[i].events = append(by.events, e)
	})
	if inMajority && of.state == member.Joined && (e.State == member.Left || e.State == member.Failed) {
		w.errorf("%s is told that %s has %v, but both are healthy members of the majority", numbered(i), e.Name, e.State)
	}
	if e.Alive() && of.nameErr != nil && !of.badSince.IsZero() && !e.Since.Before(of.badSince) {
		w.errorf("%s is told that %s has %v, which nobody can call", numbered(i), e.Name, e.State)
	}
	if e.Alive() && !ended.IsZero() && of.ended.Equal(ended) {
		w.errorf("%s is told that %s has %v, which ended before it started", numbered(i), e.Name, e.State)
	}
	if now := time.Now(); now.Before(by.excused) || now.Before(of.excused) {
		return
	}
	if e.State == member.Failed && of.state != member.Failed {
		w.errorf("%s declares %s failed, which has %v", numbered(i), e.Name, of.state)
	}
	if e.State == member.Returned && !known && e.Missed == 0 && of.lives == 1 {
		w.errorf("%s is told that the newcomer %s has returned", numbered(i), e.Name)
	}
	if e.Alive() && slices.Contains(of.former, e.Meta) && time.Since(of.metaAt) > 5*fail {
		w.errorf("%s is told the old metadata %q of %s", numbered(i), e.Meta, e.Name)
	}
}

// nextMeta returns new metadata for a member, and notes it as the true one.
func (w *world) nextMeta(i int) (meta string) {
	w.locked(func() {
		s := w.slots[i]
		s.former, s.metaAt = append(s.former, s.meta), time.Now()
		s.meta = fmt.Sprint("value ", len(s.former))
		meta = s.meta
	})
	return meta
}

func (w *world) setMeta(all ...int) {
	for _, i := range all {
		if err := w.slots[i].cluster.SetMeta(w.nextMeta(i)); err != nil {
			w.errorf("%v", err)
		}
	}
}

// leave lets members leave within a few milliseconds.
func (w *world) leave(all ...int) {
	if running := w.running(); len(running) == len(all)+1 {
		w.impair(0, running...) // the last member joins anew as soon as one of its seeds returns
	}
	var leaving sync.WaitGroup
	for k, i := range all {
		w.locked(func() { w.slots[i].state = member.Left })
		leaving.Go(func() {
			pass(time.Duration(k) * time.Millisecond)
			if err := w.slots[i].cluster.Leave(context.Background()); err != nil {
				w.errorf("%s: %v", numbered(i), err)
			}
			w.locked(func() { w.slots[i].ended = time.Now() })
		})
	}
	leaving.Wait()
}

// dead notes that the others may declare members failed.
func (w *world) dead(all ...int) {
	for _, i := range all {
		w.locked(func() { w.slots[i].state, w.slots[i].excused = member.Failed, time.Now().Add(settle) })
	}
}

func (w *world) crash(all ...int) {
	w.dead(all...)
	for _, i := range all {
		if err := w.slots[i].cluster.Close(); err != nil {
			w.errorf("%s: %v", numbered(i), err)
		}
		w.locked(func() { w.slots[i].ended = time.Now() })
	}
}

// excuse allows verdicts about members, and by them, for d and until they have settled.
func (w *world) excuse(d time.Duration, all ...int) {
	for _, i := range all {
		w.locked(func() { w.slots[i].excused = time.Now().Add(d + settle) })
	}
}

// cutOff separates a minority from the other running members, until reunite. Only the minority is excused.
func (w *world) cutOff(few ...int) {
	w.locked(func() {
		w.majority = slices.DeleteFunc(w.running(), func(i int) bool { return slices.Contains(few, i) })
	})
	w.excuse(time.Hour, few...)
	w.Cut(namesOf(few)...)
}

// reunite heals the network after cutOff, and checks that all members agree.
func (w *world) reunite(few ...int) {
	w.excuse(0, few...)
	w.Heal()
	w.agree()
	pass(2 * fail)
	w.locked(func() { w.majority = nil })
}

// each calls act with the name of each member.
func each(act func(...string), all ...int) {
	for _, i := range all {
		act(numbered(i))
	}
}

// failDials ends all new connections with err, or with nil no longer. Open connections go on.
func (w *world) failDials(err error) { w.locked(func() { w.dialErr = err }) }

// await reports a problem unless wrong returns "" within the limit, for what each running member knows of each name.
func (w *world) await(limit time.Duration, wrong func(of int, m member.Member) string) {
	var all []string
	for end := time.Now().Add(limit); !time.Now().After(end); pass(fail / 10) {
		all = nil
		for _, by := range w.running() {
			known := make([]member.Member, len(w.slots))
			for _, m := range w.slots[by].cluster.Members() {
				known[numberOf(m.Name)] = m
			}
			for of, m := range known {
				if want := wrong(of, m); want != "" {
					all = append(all, fmt.Sprintf("%d has %d as %v with %q, want %s", by, of, m.State, m.Meta, want))
				}
			}
		}
		if len(all) == 0 {
			return
		}
	}
	w.errorf("after %v: %s", limit, strings.Join(all[:min(len(all), 4)], "; "))
}

// found checks that all running members declare the victims failed within the bound.
func (w *world) found(victims ...int) {
	w.await(bound(len(w.running())+len(victims)), func(of int, m member.Member) string {
		if slices.Contains(victims, of) && m.State != member.Failed {
			return "failed"
		}
		return ""
	})
}

// agree checks that all running members come to the truth. A newcomer need not know members that have ended.
// A crashed member may have been forgotten, but then all members that list it must have it as left.
func (w *world) agree() {
	w.await(settle, func(of int, m member.Member) string {
		switch s := w.slots[of]; {
		case s.state == member.Joined && (!m.Alive() || m.Meta != s.meta):
			return "alive with " + s.meta
		case s.state == member.Failed && (m.Alive() || m.State == member.Suspected):
			return "failed"
		case s.state == member.Left && m.State != 0 && m.State != member.Left:
			return "left"
		}
		return ""
	})
	left := map[string]bool{}
	for _, by := range w.running() {
		for _, m := range w.slots[by].cluster.Members() {
			left[m.Name] = left[m.Name] || m.State == member.Left
		}
	}
	w.await(settle, func(_ int, m member.Member) string {
		if left[m.Name] && m.State == member.Failed {
			return "left, as other members have it"
		}
		return ""
	})
}

// limit returns a limit in bytes for this world. Behind a proxy, names are long, and calls may be neither short nor
// compressed.
func (w *world) limit(usual int) int {
	if w.proxy == nil && !w.strips.Load() {
		return usual
	}
	return 10 * usual
}

// rest checks that a settled cluster costs no more than one in which nobody has come and gone.
func (w *world) rest() {
	const seconds = 9
	pass(15 * fail)
	w.healthy()
	w.locked(func() {
		for _, s := range w.slots {
			s.dials = 0
		}
	})
	before := w.bytes.Load()
	pass(seconds * time.Second)
	if rate := int(w.bytes.Load()-before) / seconds / len(w.running()); rate > w.limit(calmRate) {
		w.errorf("a member at rest sends %d bytes a second, want at most %d", rate, w.limit(calmRate))
	}
	for i, s := range w.slots {
		var dials int
		w.locked(func() { dials = s.dials })
		if s.state == member.Left && dials > 0 && !s.seed {
			w.errorf("%s has left, and is called %d times", numbered(i), dials)
		}
	}
}

// health checks that members come to report a health within the bound.
func (w *world) health(want member.Health, all ...int) {
	end := time.Now().Add(bound(want.Of))
	for _, i := range all {
		for w.slots[i].cluster.Health() != want && time.Now().Before(end) {
			pass(fail / 10)
		}
		if got := w.slots[i].cluster.Health(); got != want {
			w.errorf("%s has %+v, want %+v", numbered(i), got, want)
		}
	}
}

// healthy checks that the running members hear each other, and miss nobody.
func (w *world) healthy() {
	running := w.running()
	w.health(member.Health{Hears: len(running), Of: len(running), Ready: true}, running...)
}

// cost returns the bytes for each running member that a change causes within 15 s.
func (w *world) cost(change func()) int {
	before, end := w.bytes.Load(), time.Now().Add(15*time.Second)
	change()
	pass(time.Until(end))
	return int(w.bytes.Load()-before) / len(w.running())
}

// joinCost adds a member to a cluster at rest, and returns the cost. No call may name a member that has ended, unless
// a single member is left, which keeps its last peers.
func (w *world) joinCost() int {
	w.locked(func() {
		for i, s := range w.slots {
			if s.state != member.Joined && len(w.running()) > 1 {
				w.unspoken = append(w.unspoken, w.name(i))
			}
		}
	})
	defer w.locked(func() { w.unspoken = nil })
	return w.cost(func() { w.add() })
}

// forget lets one member say that others are gone.
func (w *world) forget(by int, all ...int) {
	for _, i := range all {
		w.locked(func() { w.slots[i].lives++ })
		if err := w.slots[by].cluster.Forget(w.name(i)); err != nil {
			w.errorf("%s: %v", numbered(by), err)
		}
	}
}
