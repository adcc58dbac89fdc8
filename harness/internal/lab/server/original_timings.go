package server

import (
	"gossiprpc/harness/internal/lab/baseline"
	"gossiprpc/internal/viewer"
)

// withAuthors adds the times that the original's authors recorded to a page's configuration.
func withAuthors(c viewer.PageConfig) (viewer.PageConfig, error) {
	all, err := baseline.Recorded()
	for _, r := range all {
		c.Authors = append(c.Authors, viewer.OriginalDuration{
			Protocol: r.Protocol, Case: r.Case, Nodes: r.Nodes,
			Seconds: r.Seconds,
		})
	}
	return c, err
}
