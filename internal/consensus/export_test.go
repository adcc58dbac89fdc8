package consensus

// SkippedNothing observes all nodes afresh, and reports whether that confirms what the last step has concluded.
func (s *State) SkippedNothing() bool {
	before, revision, due := s.Nodes(), s.revision, s.due
	for _, n := range s.nodes {
		n.validUntil = 0
	}
	s.observe()
	same := s.revision == revision && len(s.events) == 0 && (s.due.IsZero() || !s.due.Before(due))
	for i, n := range s.nodes {
		same = same && n.SuspectedAt.Equal(before[i].SuspectedAt)
	}
	s.due = due
	return same
}
