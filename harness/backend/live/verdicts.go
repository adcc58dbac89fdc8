package live

import (
	"regexp"
	"strings"

	"gossiprpc/internal/gossip"
)

// Verdict is what a node has said about another one.
type Verdict struct {
	About  gossip.Address
	Failed bool
}

// verdictLine is a line in the output of a node that decides by itself, or in the log of a member of
// hashicorp/memberlist.
var verdictLine = regexp.MustCompile(`(?:verdict: | text=")(\S+) has (failed|returned)`)

// Verdicts returns the verdicts in such an output or log.
func Verdicts(text string) (all []Verdict) {
	for line := range strings.Lines(text) {
		if !strings.Contains(line, "verdict") { // most lines, which the slow expression need not see
			continue
		}
		if words := verdictLine.FindStringSubmatch(line); words != nil {
			all = append(all, Verdict{gossip.Address(words[1]), words[2] == "failed"})
		}
	}
	return all
}
