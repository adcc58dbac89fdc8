package agreement

import (
	"slices"

	"gossiprpc/internal/gossip"
)

// roster lists the members as of the last change of a status. It is never changed in place, so messages may share it.
type roster struct {
	// columns holds the addresses that the suspect matrix has columns for, sorted: all members that have not left and
	// are not buried. Members known only by name are included, because the rows that the node relays may have opinions
	// about them.
	columns []gossip.Address
	// proven holds the columns of the members that have given a sign of life.
	proven gossip.Bits
	// active holds the members with the status Running or Suspicion, sorted.
	active []gossip.Address
	// revision is the value of State.revision for which the lists hold.
	revision uint64
}

// Revision changes whenever a member is added, buried or dropped, or changes its status.
func (s *State) Revision() uint64 { return s.revision }

// roster returns the present roster.
func (s *State) roster() *roster {
	r := &s.lastRoster
	if r.revision == s.revision {
		return r
	}
	next := roster{
		columns: make([]gossip.Address, 0, len(s.sorted)), proven: gossip.NewBits(len(s.sorted)),
		active: make([]gossip.Address, 0, len(s.sorted)), revision: s.revision,
	}
	for _, m := range s.sorted {
		if m.status == Running || m.status == Suspicion {
			next.active = append(next.active, m.address)
		}
		if m.hasColumn() {
			if m.column = len(next.columns); m.life != nameOnly {
				next.proven.Add(m.column)
			}
			next.columns = append(next.columns, m.address)
		}
	}
	next.proven = next.proven[:len(gossip.NewBits(len(next.columns)))]
	if slices.Equal(next.columns, r.columns) {
		next.columns = r.columns // rows that share the slice need no comparison of names: see withColumns
	}
	*r = next
	return r
}

// Watched returns the members that are alive or suspected, and are not [State.Lost], sorted. They include the node
// itself. The caller must not change the slice.
func (s *State) Watched() []gossip.Address {
	if !s.CutOff() {
		return s.roster().active
	}
	return slices.DeleteFunc(slices.Clone(s.roster().active), s.Lost)
}
