package garbage

import "testing"

// The next collection comes after the live heap's own size in garbage, as by default, and at most the allowance.
func TestTheHeapGrowsByAtMostTheAllowance(t *testing.T) {
	for _, live := range []uint64{0, 1 << 20, smallestHeap, 100 << 20, 8 << 30} {
		garbage := live * uint64(percent(live)) / 100
		if garbage < live || garbage > live+allowance || live == smallestHeap && garbage != live+allowance {
			t.Errorf("%d bytes live: %d bytes of garbage, want up to %d more than that", live, garbage, allowance)
		}
	}
}
