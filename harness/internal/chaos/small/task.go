package small

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/terminal"
)

// Scope chooses which plans [Run] runs.
type Scope struct {
	chaos.Detector
	Nodes  []int // sizes of the clusters
	Steps  int   // of the longest plans
	Seed   uint64
	Folder string // for the shortest failing plan
}

// mostTold is the maximum number of failing plans that Run lists.
const mostTold = 10

// Run runs all plans on all processors, shortest first, and prints its progress to out. It saves
// the shortest failing plan. Its error wraps [chaos.ErrFound] if a plan fails.
func Run(ctx context.Context, out io.Writer, s Scope) error {
	screen, all := terminal.On(out), s.outlines()
	fmt.Fprintf(screen, "%d plans\n", len(all))
	t := chaos.Search(ctx, uint64(len(all)),
		func(i uint64) (chaos.Outcome, error) { return all[i].Play(s.Seed, s.Detector) },
		func(_ chaos.Outcome, t chaos.Tally) { screen.NowAndThen(t.Progress("plans")) })
	fmt.Fprintf(screen, "%d plans, %d failed, in %v\n", t.Played, len(t.Findings),
		time.Since(t.Began).Round(time.Second))
	if len(t.Findings) > 0 {
		if err := report(context.WithoutCancel(ctx), screen, s.Folder, all, t.Findings); err != nil {
			return err
		}
	}
	return t.Err("plans")
}

// report lists the first failing plans and saves the first one.
func report(ctx context.Context, out *terminal.Screen, folder string, all []Outline, found []chaos.Finding) error {
	for _, f := range found[:min(len(found), mostTold)] {
		fmt.Fprint(out, out.Fill(fmt.Sprintf("%v: %v\n", all[f.Number], f.Failure), 4))
	}
	if more := len(found) - mostTold; more > 0 {
		fmt.Fprintf(out, "and %d more\n", more)
	}
	paths, err := found[0].Save(ctx, folder, fmt.Sprintf("small-%d", found[0].Plan.Seed))
	if err != nil {
		return err
	}
	plan := commandhint.Path(paths[0])
	fmt.Fprintf(out, "\nThe shortest one as a script:\n\n%s\nPlay it again: %s\n", found[0].Script,
		commandhint.Program()+" chaos replay "+plan)
	if len(paths) > 1 {
		script := commandhint.Path(paths[1])
		fmt.Fprintf(out, "As a scenario: BACKEND=sim %s\n", commandhint.Command("scenario "+script, "scenario:run "+script))
	}
	return nil
}

// outlines lists the outlines for all clusters and protocols, shortest first.
func (s Scope) outlines() []Outline {
	var all []Outline
	protocols := s.Protocols()
	for _, nodes := range s.Nodes {
		for _, o := range Outlines(nodes, s.Steps) {
			for _, o.Protocol = range protocols {
				if o.fits() {
					all = append(all, o)
				}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Outline) int { return len(a.Steps) - len(b.Steps) })
	return all
}
