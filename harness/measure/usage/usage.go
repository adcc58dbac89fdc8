// Package usage measures what processes on this machine use.
package usage

import "gossiprpc/harness"

// Usage is what a process uses.
type Usage = harness.Usage
