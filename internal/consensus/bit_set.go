package consensus

import "math/bits"

// bitSet is a bit set of node indexes.
type bitSet []uint64

// grow returns the set, extended so that it can hold the index i.
func (s bitSet) grow(i int) bitSet {
	for len(s) <= i/64 {
		s = append(s, 0)
	}
	return s
}

func (s bitSet) has(i int) bool { return s[uint(i)/64]>>(uint(i)%64)&1 == 1 }

func (s bitSet) put(i int, in bool) {
	s[i/64] &^= 1 << (i % 64)
	if in {
		s[i/64] |= 1 << (i % 64)
	}
}

// deleteIndex removes the index i, and shifts all higher indexes down by one.
func (s bitSet) deleteIndex(i int) {
	at, below := i/64, uint64(1)<<(i%64)-1
	s[at] = s[at]&below | s[at]>>1&^below
	for at++; at < len(s); at++ {
		s[at-1] |= s[at] << 63
		s[at] >>= 1
	}
}

// countIn returns how many nodes of s are also in at least one of the other sets.
func (s bitSet) countIn(others ...bitSet) int {
	n := 0
	for i, word := range s {
		union := uint64(0)
		for _, other := range others {
			if i < len(other) {
				union |= other[i]
			}
		}
		n += bits.OnesCount64(word & union)
	}
	return n
}
