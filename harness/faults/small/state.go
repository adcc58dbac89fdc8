package small

// state is the part of a node's state that steps can change.
type state struct {
	down bool
	cut  Kind // which of its links are cut, or empty
}

// allows reports whether a step of kind k changes anything for the node.
func (s state) allows(k Kind) bool {
	switch k {
	case Crash:
		return !s.down
	case Restart:
		return true
	case Heal:
		return s.cut != ""
	case CutOff, CutFromPeers, CutFromMonitor:
		return s.cut == "" && !s.down
	}
	return false
}

// undergo applies a step of kind k to the state.
func (s *state) undergo(k Kind) {
	switch k {
	case Crash:
		s.down = true
	case Restart:
		s.down = false
	case Heal:
		s.cut = ""
	case CutOff, CutFromPeers, CutFromMonitor:
		s.cut = k
	}
}

// changes reports whether the step changes the node with this number and state.
func (s Step) changes(node int, n state) bool {
	return n.allows(s.Kind) && (s.Kind == Heal || s.Node == node || s.Node == All)
}
