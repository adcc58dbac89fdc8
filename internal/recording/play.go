package recording

import (
	"fmt"
	"iter"

	"gossiprpc/internal/machine"
)

// Step is a recorded event, with the effects that a machine has for it now.
type Step struct {
	Record
	Now []machine.Effect
}

// Difference is the error for the first event at which a machine's effects differ from the recorded
// ones.
type Difference struct{ Step }

func (d *Difference) Error() string {
	return fmt.Sprintf("event %d at %v has other effects than when it was recorded", d.Number, d.Uptime)
}

// Feed passes the event to m, with both clocks as they were recorded.
func (r Record) Feed(m machine.Machine) []machine.Effect {
	m.Step(r.Time, machine.WallClock{Ahead: r.Ahead})
	return m.Step(r.Time, r.Event)
}

// Play feeds a recording's events to m, which must be new, and yields each step. The last pair has
// an error if the recording is damaged, or a *[Difference] if the effects differ.
func Play(r *Reader, m machine.Machine) iter.Seq2[Step, error] {
	return func(yield func(Step, error) bool) {
		hash := effectHash{coder: coder{first: r.coder.first}}
		for rec, err := range r.All() {
			if err != nil {
				yield(Step{}, err)
				return
			}
			s := Step{Record: rec, Now: rec.Feed(m)}
			err = hash.add(s.Now)
			if err == nil && hash.sum != rec.Effects {
				err = &Difference{s}
			}
			if !yield(s, err) || err != nil {
				return
			}
		}
	}
}
