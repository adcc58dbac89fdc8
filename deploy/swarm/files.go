// Package swarm has the files of a stack, for programs that deploy it.
package swarm

import "embed"

// Files are stack.yml, and the files that may be added to it.
//
//go:embed *.yml
var Files embed.FS
