package scenario

import (
	"context"
	"fmt"
	"strings"
	"time"

	"gossiprpc/harness"
)

func state(alive bool) string {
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
		for _, n := range names {
			if !signs[n] {
				silent = append(silent, n)
			}
		}
	}
	var parts []string
	switch {
	case len(wrong) > 0 && alive:
		parts = append(parts, r.judge()+" has declared dead: "+strings.Join(wrong, " "))
	case len(wrong) > 0:
		parts = append(parts, r.judge()+" has not declared dead: "+strings.Join(wrong, " "))
	}
	if len(unknown) > 0 {
		parts = append(parts, r.judge()+" does not know "+strings.Join(unknown, " "))
	}
	if len(silent) > 0 {
		parts = append(parts, fmt.Sprintf("%s has no sign of %s's life", r.judge(), strings.Join(silent, "'s, ")))
	}
	return strings.Join(parts, "; "), nil
}

func (r *run) cannotAsk(err error) (string, error) {
	return fmt.Sprintf("%s cannot be asked: %v", r.judge(), err), err
}

// signs returns the nodes from which the monitor has a sign of life.
func (r *run) signs() (map[string]bool, error) {
	witness, ok := r.court.(harness.Witness)
	if !ok {
		return r.known, nil
	}
	ctx, cancel := context.WithTimeout(r.ctx, 5*time.Second)
	defer cancel()
	living, err := witness.Signs(ctx)
	return r.set(living), err
}
