package gossip

import (
	"bytes"
	"iter"
)

// Bits is a set of small numbers, such as the positions of nodes in a list. Number i is bit i%8 of
// byte i/8, counted from the lowest bit.
type Bits []byte

// NewBits returns an empty set with room for the numbers from 0 to n-1.
func NewBits(n int) Bits { return make(Bits, (n+7)/8) }

// Has reports whether i is in the set. It returns false for a number beyond the set's room.
func (b Bits) Has(i int) bool { return i>>3 < len(b) && b[i>>3]>>(i&7)&1 == 1 }

// Add adds i to the set, which must have room for it.
func (b Bits) Add(i int) { b[i>>3] |= 1 << (i & 7) }

// Remove removes i from the set, which must have room for it.
func (b Bits) Remove(i int) { b[i>>3] &^= 1 << (i & 7) }

// Empty reports whether the set has no number.
func (b Bits) Empty() bool { return bytes.Count(b, []byte{0}) == len(b) }

// Cells returns 1 for each number below n that is in the set, and 0 for the others.
func (b Bits) Cells(n int) []int {
	cells := make([]int, n)
	for i := range b.Below(n) {
		cells[i] = 1
	}
	return cells
}

// Below iterates over the members of the set that are less than n, in ascending order.
func (b Bits) Below(n int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for at, word := range b {
			for i := 8 * at; word != 0 && i < min(n, 8*at+8); i++ {
				if b.Has(i) && !yield(i) {
					return
				}
			}
		}
	}
}
