package protocol

import (
	"math/rand/v2"
	"testing"
	"time"

	"gossiprpc/gossipnode/door/textbook"
)

func TestNewRunsTheLibrary(t *testing.T) {
	c := Config{Parameters: DefaultParameters(library), Self: "node1:5000", Random: rand.New(rand.NewPCG(1, 1))}
	n, err := New(c, time.Unix(1, 0))
	if err != nil {
		t.Fatal(err)
	}
	if _, ok := n.strategy.(*quiet); !ok || n.Protocol().Name != "brr" {
		t.Errorf("%T of %s, want a quiet voter of brr", n.strategy, n.Protocol().Name)
	}
}

func TestNoDetectorReplacesTheLibrary(t *testing.T) {
	k := textbook.AllToAll
	k.Name = "library"
	if err := Add(k); err == nil {
		t.Error("a detector with the name library was added")
	}
}
