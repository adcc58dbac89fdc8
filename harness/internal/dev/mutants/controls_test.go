package mutants

import (
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/needs"
)

// The controls are nodes whose gossip is broken on purpose, while their heartbeats still reach the monitor. Chaos
// must notice each of them without the help of other tests.
func TestChaosNoticesBrokenGossip(t *testing.T) {
	needs.Minutes(t)
	all, err := Read(List, "list")
	if err != nil {
		t.Fatal(err)
	}
	controls := slices.DeleteFunc(all, func(m Mutant) bool { return !strings.HasPrefix(m.Name, "control: ") })
	if len(controls) != 3 {
		t.Fatalf("%d controls, want 3", len(controls))
	}
	b, remove, err := newWorkspace("../../../..", time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := remove(); err != nil {
			t.Error(err)
		}
	}()
	for _, m := range controls {
		text, err := m.Mutate(b.root)
		if err != nil {
			t.Fatal(err)
		}
		overlay, err := b.overlay(m.File, text)
		if err != nil {
			t.Fatal(err)
		}
		found, err := b.seeds(t.Context(), overlay, m.Seed, m.Seed)
		if err != nil || !strings.Contains(found, "some peer hears each running node") {
			t.Errorf("%s: seed %d finds %q, %v", m.Name, m.Seed, found, err)
		}
	}
}
