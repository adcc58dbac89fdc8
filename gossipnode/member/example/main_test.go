package main

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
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

// deployment is five instances of the service in virtual time.
type deployment struct {
	*membertest.Network
	t         *testing.T
	instances map[string]*instance

	mu      sync.Mutex
	leaders map[string]bool
	// mayOverlap is set while instances join, which the promise of Quorum does not cover.
	mayOverlap bool
}

type instance struct {
	*service
	// stop ends the service's work, but not its membership.
	stop func()
}

// settle is how long the instances may take to agree after a fault. It allows for a flapping member.
const settle = 45 * time.Second

func deploy(t *testing.T, test func(*deployment)) {
	synctest.Test(t, func(t *testing.T) {
		d := &deployment{
			Network: membertest.NewNetwork(), t: t, instances: map[string]*instance{}, leaders: map[string]bool{},
		}
		for _, name := range []string{"a:1", "b:1", "c:1", "d:1", "e:1"} {
			d.start(name)
		}
		d.wantLeader("a:1")
		test(d)
	})
}

func (d *deployment) names() []string { return slices.Sorted(maps.Keys(d.instances)) }

func (d *deployment) allowOverlap(allowed bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.mayOverlap = allowed
}

func (d *deployment) start(name string) {
	d.allowOverlap(true)
	defer d.allowOverlap(false)
	for other := range d.instances {
		d.Delay(name, other, time.Millisecond) // so that a cause and its effect have different times
	}
	config := d.Config(name, d.names()...)
	config.Quorum, config.Logger = 3, slog.New(slog.DiscardHandler)
	cluster, err := member.Join(d.t.Context(), config)
	if err != nil {
		d.t.Fatal(err)
	}
	s := newService(cluster)
	ctx, cancel := context.WithCancel(d.t.Context())
	var running sync.WaitGroup
	running.Go(func() { s.run(ctx, func(leads bool) { d.noteLeader(name, leads) }) })
	d.instances[name] = &instance{s, func() { cancel(); running.Wait() }}
	d.t.Cleanup(func() {
		running.Wait()
		if err := cluster.Close(); err != nil {
			d.t.Error(err)
		}
	})
	synctest.Sleep(2 * time.Second)
}

func (d *deployment) noteLeader(name string, leads bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !leads {
		delete(d.leaders, name)
		return
	}
	if d.leaders[name] = true; len(d.leaders) > 1 && !d.mayOverlap {
		d.t.Errorf("at %s there are the leaders %v", time.Now().Format("04:05.000"), d.leaders)
	}
}

// wantLeader checks that one instance leads, and no other.
func (d *deployment) wantLeader(name string) {
	d.t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.leaders) != 1 || !d.leaders[name] {
		d.t.Errorf("the leaders are %v, want %s", d.leaders, name)
	}
}

func (d *deployment) get(name, path string) (status int, body string) {
	w := httptest.NewRecorder()
	d.instances[name].handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
	return w.Code, w.Body.String()
}

// owners returns the owners of 100 keys. All instances must agree on them, and each must own some.
func (d *deployment) owners() (agreed []string) {
	d.t.Helper()
	for _, name := range d.names() {
		var owners []string
		for key := range 100 {
			_, owner := d.get(name, fmt.Sprint("/owner/", key))
			owners = append(owners, strings.TrimSpace(owner))
		}
		if agreed != nil && !slices.Equal(owners, agreed) {
			d.t.Fatalf("%s has the owners %v, but another instance has %v", name, owners, agreed)
		}
		agreed = owners
	}
	if got := slices.Compact(slices.Sorted(slices.Values(agreed))); !slices.Equal(got, d.names()) {
		d.t.Fatalf("the keys belong to %v, want %v", got, d.names())
	}
	return agreed
}

func TestACrashMovesOnlyTheKeysOfTheDead(t *testing.T) {
	deploy(t, func(d *deployment) {
		before := d.owners()
		if err := d.instances["a:1"].cluster.Close(); err != nil {
			d.t.Fatal(err)
		}
		delete(d.instances, "a:1")
		synctest.Sleep(6 * time.Second)
		d.wantLeader("b:1")
		for key, owner := range d.owners() {
			if before[key] != "a:1" && owner != before[key] {
				d.t.Errorf("key %d has moved from %s to %s", key, before[key], owner)
			}
		}
		const want = `cluster_ready 1
cluster_cut_off 0
cluster_hears 4
cluster_current 4
cluster_members{state="suspected"} 0
cluster_members{state="failed"} 1
`
		if _, got := d.get("c:1", "/metrics"); got != want {
			d.t.Errorf("the metrics are\n%swant\n%s", got, want)
		}
	})
}

func TestAPauseMovesNoKey(t *testing.T) {
	deploy(t, func(d *deployment) {
		before, suspected := d.owners(), false
		d.Pause("a:1")
		time.AfterFunc(5*time.Second, func() { d.Resume("a:1") })
		for range 40 {
			synctest.Sleep(250 * time.Millisecond)
			if after := d.owners(); !slices.Equal(after, before) {
				d.t.Fatalf("the owners were %v, and are %v", before, after)
			}
			_, metrics := d.get("b:1", "/metrics")
			suspected = suspected || strings.Contains(metrics, `{state="suspected"} 1`)
		}
		if !suspected {
			d.t.Error("the pause was too short for a suspicion")
		}
		d.wantLeader("a:1")
	})
}

// TestRollout replaces the instances one by one. Some of the new names come before all others.
func TestRollout(t *testing.T) {
	deploy(t, func(d *deployment) {
		for i, old := range d.names() {
			d.instances[old].stop()
			if err := d.instances[old].cluster.Leave(d.t.Context()); err != nil {
				d.t.Fatal(err)
			}
			delete(d.instances, old)
			synctest.Sleep(time.Second)
			d.wantLeader(d.names()[0])
			d.start([]string{"f:1", "ab:1", "g:1", "aa:1", "h:1"}[i])
			d.wantLeader(d.names()[0])
			d.owners()
			for _, name := range d.names() {
				_, metrics := d.get(name, "/metrics")
				status, _ := d.get(name, "/ready")
				if status != http.StatusOK || !strings.Contains(metrics, `"failed"} 0`) {
					d.t.Errorf("without %s, %s has the status %d and the metrics\n%s", old, name, status, metrics)
				}
			}
		}
	})
}

// TestPartitionsGiveNoTwoLeaders cuts the leader off again and again, so that the others hold it back ever longer.
// noteLeader checks each change.
func TestPartitionsGiveNoTwoLeaders(t *testing.T) {
	needs.Seconds(t)
	for next, small := range map[string][]string{"b:1": {"a:1"}, "c:1": {"a:1", "b:1"}} {
		deploy(t, func(d *deployment) {
			before := d.owners()
			for range 3 {
				d.Cut(small...)
				synctest.Sleep(15 * time.Second)
				d.wantLeader(next)
				for _, name := range d.names() {
					if status, _ := d.get(name, "/ready"); (status == http.StatusOK) == slices.Contains(small, name) {
						d.t.Errorf("while %v are cut off, %s has the status %d", small, name, status)
					}
				}
				d.Heal()
				synctest.Sleep(settle)
				d.wantLeader("a:1")
			}
			if after := d.owners(); !slices.Equal(after, before) {
				d.t.Errorf("the owners were %v, and are %v", before, after)
			}
		})
	}
}
