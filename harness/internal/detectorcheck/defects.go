package detectorcheck

import (
	"context"
	"fmt"
	"strings"

	"gossiprpc/gossipnode/catalog"
)

// defects are the faults of a detector that do not keep it from running. Each has a run that exposes it.
var defects = []struct {
	name, explanation string
	act               func(*examination)
}{
	{
		"no recovery after a cut",
		"When a network cut heals, it must clear the peers that it has declared failed, even without their restart.",
		(*examination).healedCuts,
	},
	{
		"misses double deaths",
		"When two nodes die at once, some node does not detect both within the time limit.",
		(*examination).doubleDeaths,
	},
}

// Defect describes what is wrong with a detector that passes [Admit], but mishandles healed cuts or simultaneous
// deaths. Such a detector runs, but its numbers look better than they are. The zero value means no defect.
type Defect struct {
	Name        string // a few words for the detector's row in a table
	Explanation string // sentences for a note below the table
}

var diagnoses = map[string]Defect{} // guarded by mu

// Diagnose returns the defects of a user's detector. It returns none for other protocols, for a detector that fails
// [Admit], and after ctx has ended.
func Diagnose(ctx context.Context, p catalog.Parameters, byNodes bool) (Defect, error) {
	if admitted := Applies(p.Protocol) && Admit(ctx, p, byNodes) == nil; !admitted {
		return Defect{}, ctx.Err()
	}
	mu.Lock()
	defer mu.Unlock()
	d, known := diagnoses[key(p, byNodes)]
	if known {
		return d, nil
	}
	if err := Silently(func() error { d = diagnose(ctx, p, byNodes); return ctx.Err() }); err != nil {
		return Defect{}, err
	}
	diagnoses[key(p, byNodes)] = d
	return d, nil
}

func diagnose(ctx context.Context, p catalog.Parameters, byNodes bool) Defect {
	var names, explanations []string
	for i, d := range defects {
		if err := (candidate{p, byNodes}).run(ctx, uint64(4+i), nodes, nil, d.act); err != nil {
			names = append(names, d.name)
			explanations = append(explanations, fmt.Sprintf("%s has a defect. %s In a test run, %v.",
				p.Protocol.Name, d.explanation, err))
		}
	}
	return Defect{strings.Join(names, ", "), strings.Join(explanations, "\n")}
}

// healedCuts cuts off one node, and later half of the cluster. Each cut lasts long enough for verdicts.
func (e *examination) healedCuts() {
	for _, side := range [][]string{{"node6"}, {"node2", "node3", "node5"}} {
		e.world.Partition(side)
		e.pass(2 * e.limit)
		e.world.Heal()
		e.acts = append(e.acts, "partition "+strings.Join(side, " "), fmt.Sprint("sleep ", 2*e.limit), "heal")
		e.checkAfter(e.limit)
	}
}

// doubleDeaths kills two neighbours at once, restarts them, and then kills two nodes that are further apart.
func (e *examination) doubleDeaths() {
	e.limit = e.world.Config().DetectionBound(nodes, 2)
	e.killTogether("node5", "node6")
	e.toggle("node5", "node6")
	e.killTogether("node2", "node4")
}

func (e *examination) killTogether(names ...string) {
	e.world.Kill(names...)
	for _, name := range names {
		e.changed[name] = e.world.Elapsed()
	}
	e.acts = append(e.acts, "kill "+strings.Join(names, " "))
	e.checkAfter(e.limit)
}
