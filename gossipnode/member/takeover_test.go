package member_test

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// takeoverCheck checks the promise of a Quorum of over half, while a cluster is split and repaired again and again.
type takeoverCheck struct {
	t       *testing.T
	network *membertest.Network
	members []*member.Cluster
	// ready holds what each member has said at the last look.
	ready []bool
	// small holds the members that are cut off now. changed is when that last changed.
	small   []int
	changed time.Time

	mu sync.Mutex
	// failed holds the pairs in which the first member lists the second as failed.
	failed   map[[2]int]bool
	verdicts int
}

// follow checks that each member has ceased to be ready when the member by declares it failed.
func (c *takeoverCheck) follow(by int) {
	for e := range c.members[by].Events() {
		of := numberOf(e.Name)
		c.mu.Lock()
		if c.failed[[2]int{by, of}] = e.State == member.Failed; e.State == member.Failed {
			c.verdicts++
		}
		c.mu.Unlock()
		if e.State == member.Failed && c.members[of].Health().Ready {
			c.t.Errorf("%s is ready, and %s declares it failed", e.Name, numbered(by))
		}
	}
}

// watch lets time pass, and checks that no member becomes ready while one that it reaches lists it as failed.
func (c *takeoverCheck) watch(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		pass(min(fail/20, time.Until(end)))
		synctest.Wait()
		for of, m := range c.members {
			was := c.ready[of]
			if c.ready[of] = m.Health().Ready; c.ready[of] && !was {
				c.checkReturn(of)
			}
		}
	}
}

func (c *takeoverCheck) checkReturn(of int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for by := range c.members {
		// A member needs a moment to find out that it reaches one that it has declared failed.
		reaches := slices.Contains(c.small, by) == slices.Contains(c.small, of) &&
			(!c.failed[[2]int{of, by}] || time.Since(c.changed) > 2*fail)
		if reaches && c.failed[[2]int{by, of}] {
			c.t.Errorf("%s is ready again, but %s lists it as failed", numbered(of), numbered(by))
		}
	}
}

func (c *takeoverCheck) split(small []int, cut, whole time.Duration) {
	c.t.Logf("cut %v for %v, then whole for %v", small, cut, whole)
	c.network.Cut(namesOf(small)...)
	c.small, c.changed = small, time.Now()
	c.watch(cut)
	c.network.Heal()
	c.small, c.changed = nil, time.Now()
	c.watch(whole)
}

// smallSide draws from one member to just under half of them, as neighbours or scattered.
func smallSide(r *rand.Rand, size int) []int {
	all := r.Perm(size)
	if first := all[0]; r.IntN(2) == 0 {
		for i := range all {
			all[i] = (first + i) % size
		}
	}
	most := (size - 1) / 2
	return all[:[]int{1, 1 + r.IntN(most), most}[r.IntN(3)]]
}

// checkTakeovers draws cuts that are shorter than the timeouts, about as long, and longer. The repairs between them last
// from a moment to the longest delay of a member that flaps.
func checkTakeovers(t *testing.T, size int, seed uint64) {
	t.Helper()
	c := &takeoverCheck{t: t, network: membertest.NewNetwork(), ready: make([]bool, size), failed: map[[2]int]bool{}}
	var readers sync.WaitGroup
	t.Cleanup(readers.Wait)
	for i := range size {
		config := c.network.Config(numbered(i), numbered(0))
		config.Quorum, config.Logger = size/2+1, slog.New(logs)
		c.members = append(c.members, join(t, config))
		pass(37 * time.Millisecond)
	}
	for i := range size {
		readers.Go(func() { c.follow(i) })
	}
	c.watch(10 * fail)
	r := rand.New(rand.NewPCG(seed, uint64(size)))
	between := func(ms ...int) time.Duration {
		i := r.IntN(len(ms) - 1)
		return time.Duration(ms[i]+r.IntN(ms[i+1]-ms[i])) * time.Millisecond
	}
	small := smallSide(r, size)
	for range 4 {
		c.split(small, between(500, 5000, 8000, 16000), between(10, 500, 3000, 12000, 40000))
		if r.IntN(3) == 0 {
			small = smallSide(r, size)
		}
	}
	c.split(small, 8*fail, 22*fail)
	if c.mu.Lock(); c.verdicts == 0 || slices.Contains(c.ready, false) {
		t.Errorf("after %d verdicts, ready: %v; want some verdicts, and all ready", c.verdicts, c.ready)
	}
	c.mu.Unlock()
}

func TestTheSmallSideStopsBeforeTheLargeSideTakesOver(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for size, seeds := range needs.BySize(
		map[int]uint64{3: 6, 4: 3, 5: 3, 12: 1},
		map[int]uint64{3: 40, 4: 20, 5: 20, 8: 10, 13: 6, 22: 3, 48: 1, 101: 1},
	) {
		for seed := range seeds {
			t.Run(fmt.Sprintf("%d members/seed %d", size, seed), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { checkTakeovers(t, size, seed) })
			})
		}
	}
}

func TestAnOutageThatIsTooShortForTheQuorumGetsOneWarning(t *testing.T) {
	for _, c := range []struct {
		config   member.Config
		warnings int
	}{
		{member.Config{Quorum: 2}, 0},
		{member.Config{Quorum: 2, Outage: 3 * fail}, 0},
		{member.Config{Quorum: 2, Fail: 2 * fail}, 0},
		{member.Config{Outage: fail}, 0},
		{member.Config{Quorum: 2, Outage: 3*fail - time.Millisecond}, 1},
		{member.Config{Quorum: 2, Stall: 2 * fail}, 1},
		{member.Config{Quorum: 2, Gossip: fail / 4}, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			config, place := c.config, membertest.NewNetwork().Config(numbered(0))
			config.Name, config.Listener, config.Dial = place.Name, place.Listener, place.Dial
			warnings := warningsOf(&config)
			join(t, config)
			if pass(40 * fail); strings.Count(warnings(), "Outage is too short") != c.warnings {
				t.Errorf("%+v: want %d warnings about Outage, got:\n%s", c.config, c.warnings, warnings())
			}
		})
	}
}
