package harness

import "context"

// A Link is one direction between two processes.
type Link struct{ From, To string }

// Links returns the links from each process of one list to each other process of another list.
func Links(from, to []string) (links []Link) {
	for _, a := range from {
		for _, b := range to {
			if a != b {
				links = append(links, Link{a, b})
			}
		}
	}
	return links
}

// Cutting is a Cluster in which single links can fail.
type Cutting interface {
	Cluster
	// Drop makes links lose a share of all that they carry, both calls and answers, from the same instant until
	// Heal. The share replaces the earlier one of these links: 1 cuts them, and 0 mends them. A partition and the
	// loss between all nodes apply in addition.
	Drop(ctx context.Context, share float64, links ...Link) error
}
