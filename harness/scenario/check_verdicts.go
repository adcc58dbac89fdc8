package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
)

// state returns the name of a verdict in messages.
func state(alive bool) string {
	if alive {
		return "alive"
	}
	return "failed"
}

// stateWord returns the name of a verdict in scripts.
func stateWord(alive bool) string {
	if alive {
		return "alive"
	}
	return "dead"
}

// differs describes how the monitor's view of the nodes differs from the expected one. It
// returns "" if there is no difference. A node is alive if the monitor knows it, does not
// consider it dead, and has a sign of life from it. The error says why the monitor could
// not be asked, and the text includes it.
func (r *run) differs(names []string, alive bool) (string, error) {
	if r.unseen != nil {
		return r.cannotAsk(r.unseen)
	}
	var unknown, wrong, silent []string
	for _, n := range names {
		switch {
		case !r.known[n]:
			unknown = append(unknown, n)
		case r.dead[n] == alive:
			wrong = append(wrong, n)
		}
	}
	if alive && len(unknown)+len(wrong) == 0 {
		signs, err := r.signs()
		if err != nil {
			return r.cannotAsk(err)
		}
		silent = without(names, func(n string) bool { return signs[n] })
	}
	var parts []string
	switch {
	case len(wrong) > 0 && alive:
		parts = append(parts, r.judge()+" has declared "+strings.Join(wrong, " ")+" failed")
	case len(wrong) > 0:
		parts = append(parts, r.judge()+" has not declared "+strings.Join(wrong, " ")+" failed")
		parts = append(parts, r.unsaid(wrong)...)
	}
	if len(unknown) > 0 {
		parts = append(parts, r.judge()+" does not know "+strings.Join(unknown, " "))
	}
	if j, ok := r.court.(*jury); ok && len(silent) > 0 {
		parts = append(parts, j.accusers(silent))
	} else if len(silent) > 0 {
		parts = append(parts, fmt.Sprintf("%s has no sign of %s's life", r.judge(), strings.Join(silent, "'s, ")))
	}
	return strings.Join(parts, "; "), nil
}

func (r *run) cannotAsk(err error) (string, error) {
	return fmt.Sprintf("%s cannot be asked: %v", r.judge(), err), err
}

// signs returns the nodes from which the monitor has a sign of life.
func (r *run) signs() (map[string]bool, error) {
	sensing, ok := r.court.(harness.Sensing)
	if !ok {
		return r.known, nil
	}
	ctx, cancel := context.WithTimeout(r.ctx, 5*time.Second)
	defer cancel()
	living, err := sensing.Signs(ctx)
	return r.set(living), err
}

// converge waits until all verdicts are true and have stayed so for the time to hold.
func (r *run) converge(args []string) error {
	untrue := map[string]func() (string, error){harness.Monitor: r.untrueVerdicts, "nodes": r.untrueViews}[args[0]]
	if untrue == nil {
		return fmt.Errorf("unknown word %q after converge, want monitor or nodes", args[0])
	}
	var spans [2]time.Duration
	for i, arg := range args[1:] {
		var err error
		if spans[i], err = r.spans().parse(arg); err != nil {
			return err
		}
	}
	r.expectations++
	from := r.sightings.from
	limit, hold, right := max(0, spans[0]-r.cluster.Now().Sub(from.at)), spans[1], r.cluster.Now()
	return from.explain(r.until("all verdicts to be true", limit+hold, func() (bool, string, error) {
		text, err := untrue()
		if text != "" {
			right = r.cluster.Now()
		}
		return text == "" && r.cluster.Now().Sub(right) >= hold, text, err
	}))
}

// untrueVerdicts describes the monitor's wrong verdicts. A monitor that no node reaches need not find deaths.
func (r *run) untrueVerdicts() (string, error) {
	alive := without(r.cluster.Nodes(), func(name string) bool {
		n := r.nodes[name]
		return !n.up || n.severed || n.apart || slices.Contains(r.cutOff, name)
	})
	dead := without(r.cluster.Nodes(), func(n string) bool { return !r.nodes[n].ended || !r.known[n] })
	text, _ := r.differs(alive, true) // the text includes the error
	if text == "" && len(alive) > 0 {
		text, _ = r.differs(dead, false)
	}
	return text, r.ctx.Err()
}

// untrueViews describes the first wrong opinion of a running node.
func (r *run) untrueViews() (string, error) {
	deciding, ok := r.cluster.(harness.Deciding)
	if !ok || !r.spec.Agree && !r.spec.Alone {
		return "", errors.New("converge nodes: the nodes give no verdicts, want AGREE=on")
	}
	running := without(r.cluster.Nodes(), func(n string) bool { return !r.nodes[n].up })
	views, err := deciding.Views(r.ctx, running...)
	if err != nil {
		return fmt.Sprintf("the nodes cannot be asked: %v", err), r.ctx.Err()
	}
	for i, view := range views {
		for _, name := range r.cluster.Nodes() {
			n, lives := r.nodes[name], view[r.cluster.Address(name)].Lives()
			if name != running[i] && (n.up && !lives || n.ended && lives) {
				return fmt.Sprintf("%s does not consider %s %s", running[i], name, state(n.up)), nil
			}
		}
	}
	return "", nil
}
