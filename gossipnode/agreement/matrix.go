package agreement

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Matrix returns a gossip message with the digest d, and the known row of the suspect matrix for each entry of d. The
// caller must not change the message, because it is cached and shared between peers.
func (s *State) Matrix(now time.Time, d gossip.Digest) gossip.Matrix {
	if s.cached.Columns == nil || !now.Equal(s.cachedAt) || !slices.Equal(d, s.cached.Digest) {
		s.cached, s.cachedAt = s.write(now, d, s.roster().columns), now
	}
	return s.cached
}

// Ages is like [State.Matrix], but has only the ages of the heartbeats, and no opinions.
func (s *State) Ages(now time.Time, d gossip.Digest) gossip.Matrix { return s.write(now, d, nil) }

// write builds the message. With columns, its size grows with the square of the number of members.
func (s *State) write(now time.Time, d gossip.Digest, columns []gossip.Address) gossip.Matrix {
	m := gossip.Matrix{Digest: d, Columns: columns, Rows: make([]gossip.Row, len(d))}
	var known *member
	for i, e := range d {
		row := &m.Rows[i]
		if known = s.after(known, e.Address); known == nil || e.Generation != known.generation {
			continue
		}
		row.Age, row.Left = max(now.Sub(known.beatAt), 0).Truncate(gossip.AgeUnit), known.status == Gone
		// The highest age marks a failed member, so that a new process does not wait for it: see [State.counts].
		if row.Age = min(row.Age, gossip.MaxAge-gossip.AgeUnit); known.status == Dead && !known.recovering() {
			row.Age = gossip.MaxAge
			continue
		}
		if columns == nil || known.row == noRow || e.Heartbeat < known.row {
			continue
		}
		opinions := known.opinions.withColumns(columns)
		row.Behind, row.Said, row.Suspected = e.Heartbeat-known.row, opinions.reported, opinions.suspected
	}
	return m
}
