package live

import (
	"context"
	"regexp"
	"strings"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
)

// ViewOf asks a node what it thinks of the others.
func ViewOf(ctx context.Context, n wire.Node) (harness.View, error) {
	verdicts, err := n.Verdicts(ctx)
	view := harness.View{}
	for _, m := range verdicts.Members {
		view[m.Node] = harness.Opinion(m.Status)
	}
	return view, err
}

// Views implements [harness.Deciding]. It asks all nodes at once.
func (s *Servers) Views(ctx context.Context, nodes ...string) ([]harness.View, error) {
	views := make([]harness.View, len(nodes))
	var asking errgroup.Group
	for i, name := range nodes {
		asking.Go(func() (err error) {
			views[i], err = s.Processes.View(ctx, name)
			return err
		})
	}
	return views, asking.Wait()
}

// Strangers lists for each running node the others that it does not consider alive.
func (s *Servers) Strangers(ctx context.Context) (map[string][]string, error) {
	running, missing := s.Processes.Running(), map[string][]string{}
	var names []string
	for _, n := range running {
		names = append(names, n.Name)
	}
	views, err := s.Views(ctx, names...)
	if err != nil {
		return nil, err
	}
	for i, n := range running {
		for _, other := range running {
			if other.Name != n.Name && !views[i][other.Address].Lives() {
				missing[n.Name] = append(missing[n.Name], other.Name)
			}
		}
	}
	return missing, nil
}

// Verdict is what a node has said about another one.
type Verdict struct {
	About  gossip.Address
	Failed bool
}

// verdictLine is a line in the output of a node that decides by itself, or in the log of a member of
// hashicorp/memberlist.
var verdictLine = regexp.MustCompile(`(?:verdict: | text=")(\S+) has (failed|returned)`)

// failureLine is a line in the monitor's log.
var failureLine = regexp.MustCompile(` msg=failed node=(\S+)`)

// Verdicts returns the verdicts in such an output or log.
func Verdicts(text string) (all []Verdict) {
	for line := range strings.Lines(text) {
		if words := failureLine.FindStringSubmatch(line); words != nil {
			all = append(all, Verdict{gossip.Address(words[1]), true})
		}
		if !strings.Contains(line, "verdict") { // most lines, which the slow expression need not see
			continue
		}
		if words := verdictLine.FindStringSubmatch(line); words != nil {
			all = append(all, Verdict{gossip.Address(words[1]), words[2] == "failed"})
		}
	}
	return all
}
