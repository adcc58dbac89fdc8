package settings

import (
	"context"
	"regexp"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
)

// mayAdd matches the scripts that may add nodes. It saves the rehearsal of all others.
var mayAdd = regexp.MustCompile(`\badd\b`)

// MostNodes returns the size to which the command's scripts let a cluster grow on a backend.
func (v Values) MostNodes(ctx context.Context, b harness.Backend) (most int, err error) {
	scripts := []string{string(v.script.text)}
	if v.target.name == "scenario:extra" {
		_, scripts, err = scenario.Shipped()
	}
	o := v.Options()
	o.Backend, most = b, v.Nodes
	for _, script := range scripts {
		if !mayAdd.MatchString(script) {
			continue
		}
		rehearsal, _ := scenario.Rehearse(ctx, o, "script", []byte(script)) // the run itself reports mistakes
		nodes := rehearsal.Cluster.Nodes
		for _, line := range rehearsal.Lines {
			if command, _, _ := strings.Cut(line, " "); command == "add" {
				nodes++
			}
		}
		most = max(most, nodes)
	}
	return most, err
}
