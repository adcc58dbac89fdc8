package catalog_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

func TestProtocolsAreFoundByNameAndNumber(t *testing.T) {
	for _, name := range catalog.Choices() {
		byName, ok := catalog.ByName(strings.ToUpper(name))
		number := byName.Number
		if fixed := slices.Index([]string{"random", "rr", "scrr", "brr", "swim"}, name); fixed >= 0 {
			number = gossip.ProtocolNumber(fixed + 1) // released programs answer with these
		}
		byNumber, err := catalog.ByNumber(number)
		if !ok || err != nil || byName.Name != name || byNumber.Name != name {
			t.Errorf("%s: %s, %v; %s, %v", name, byName.Name, ok, byNumber.Name, err)
		}
	}
	if slices.Contains(protocol.Names(), "swim") || len(protocol.Names()) != len(protocol.All()) {
		t.Errorf("gossip protocols: %v, want those of All", protocol.Names())
	}
	if _, ok := catalog.ByName("none"); ok {
		t.Error("there is a protocol called none")
	}
	for _, n := range []gossip.ProtocolNumber{0, 999} {
		if _, err := catalog.ByNumber(n); err == nil || !strings.Contains(err.Error(), "is unknown, want 1 to ") {
			t.Errorf("number %d: %v", n, err)
		}
	}
}

func TestNoDetectorReplacesTheLibrary(t *testing.T) {
	k := textbook.AllToAll
	k.Name = "library"
	if err := catalog.Add(k); err == nil {
		t.Error("a detector with the name library was added")
	}
}

// The port must not run gossip rounds under the name of another detector.
func TestThePortRefusesOtherDetectors(t *testing.T) {
	for _, name := range append(catalog.Choices(), "library") {
		spec, _ := catalog.ByName(name)
		c := protocol.Config{Parameters: protocol.DefaultParameters(spec), Self: "a:1", Random: rand.New(rand.NewPCG(1, 1))}
		if _, err := protocol.New(c, time.Unix(1, 0)); (err == nil) != slices.Contains(protocol.Names(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
