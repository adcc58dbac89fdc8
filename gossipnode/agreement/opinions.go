package agreement

import (
	"slices"

	"gossiprpc/internal/gossip"
)

// opinions is one row of the suspect matrix: what a member thinks of the others. It shares memory with the message
// that it came in.
type opinions struct {
	columns             []gossip.Address // sorted; bit i of reported and suspected is about columns[i]
	reported, suspected gossip.Bits
}

// own returns the opinions of the node itself.
func (s *State) own() opinions {
	r := s.roster()
	o := opinions{r.columns, slices.Clone(r.proven), gossip.NewBits(len(r.columns))}
	for _, m := range s.unsettled {
		switch {
		case s.standing.isolated && s.misses(m):
			o.reported.Add(m.column)
			o.suspected.Add(m.column)
		case !m.hasColumn() || m.life == nameOnly:
		case s.omits(m):
			o.reported.Remove(m.column)
		case m.silence.accusing:
			o.suspected.Add(m.column)
		}
	}
	return o
}

// column returns the index of m in the row, and whether it is there. Most rows have the columns of the node's roster.
func (o opinions) column(m *member) (int, bool) {
	if m.column < len(o.columns) && o.columns[m.column] == m.address {
		return m.column, true
	}
	return slices.BinarySearch(o.columns, m.address)
}

// suspects reports whether the row's owner suspects m.
func (o opinions) suspects(m *member) bool {
	i, listed := o.column(m)
	return listed && o.suspected.Has(i)
}

// vouches reports whether the row's owner considers m alive.
func (o opinions) vouches(m *member) bool {
	i, listed := o.column(m)
	return listed && o.reported.Has(i) && !o.suspected.Has(i)
}

// withColumns returns the same opinions, rearranged for another sorted list of columns.
func (o opinions) withColumns(columns []gossip.Address) opinions {
	if len(columns) > 0 && len(o.columns) == len(columns) && &o.columns[0] == &columns[0] || slices.Equal(o.columns, columns) {
		return o
	}
	to := opinions{columns, gossip.NewBits(len(columns)), gossip.NewBits(len(columns))}
	i := 0
	for k, a := range columns {
		for i < len(o.columns) && o.columns[i] != a && o.columns[i] < a {
			i++
		}
		if i == len(o.columns) || o.columns[i] != a {
			continue
		}
		if o.reported.Has(i) {
			to.reported.Add(k)
			if o.suspected.Has(i) {
				to.suspected.Add(k)
			}
		}
		i++
	}
	return to
}
