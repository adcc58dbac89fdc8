package registry

import (
	"fmt"
	"testing"

	"gossiprpc/internal/gossip"
)

// Displaced names take no memory, so a flood cannot make the provider grow.
func TestDisplacedNamesAreDropped(t *testing.T) {
	var r Registry
	for i := range Most + 10 {
		r.Join(gossip.Address(fmt.Sprintf("n%d:1", i)))
	}
	if len(r.known) != Most {
		t.Errorf("the registry remembers %d names, want %d", len(r.known), Most)
	}
}
