package gossip

// Summary stands for gossip while nothing happens in a cluster of quiet nodes. Its size does not depend on the
// number of members.
type Summary struct {
	// Mark is a hash of the names and generations of all members that the sender considers running.
	Mark uint32
	// Listener is one of them that needs ordinary gossip, and Generation its generation. Listener is empty if the
	// sender knows none.
	Listener   Address
	Generation int32
}

// Kind returns "summary".
func (Summary) Kind() string { return "summary" }
