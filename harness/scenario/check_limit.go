package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
)

// limit is the duration after "within". The zero value means that the line has none.
type limit struct {
	text  string
	given bool
}

// in returns the limit for a wait that counts from a step, or else "bound". The value of "bound" includes the time from
// that step to a later one, last, because a later change can delay a verdict. No other term grows.
func (l limit) in(b *bounds, since, last *timeline.Step) time.Duration {
	parser := b.durations()
	parser.Bound += max(0, last.CountsFrom.Sub(since.CountsFrom))
	d, err := parser.Parse(cmp.Or(l.text, "bound"))
	if err != nil { // cutLimit has accepted the text, so it has only become too long
		return syntax.MaxSpan
	}
	return d
}

// cutLimit removes "within D" from the end of a line's arguments.
func cutLimit(args []string, parser syntax.DurationParser) (rest []string, _ limit, _ error) {
	i := slices.Index(args, "within")
	if i < 0 {
		return args, limit{}, nil
	}
	if len(args) != i+2 {
		return nil, limit{}, errors.New(
			`"within" must be followed by one duration at the end of the line, such as: within 30s`)
	}
	_, err := parser.Parse(args[i+1])
	return args[:i], limit{text: args[i+1], given: true}, err
}

// limitStart is the time from which a limit counts, with its name for messages.
type limitStart struct {
	at   time.Time
	name string
}

func originOf(s *timeline.Step) limitStart {
	if s.Verb == timeline.Start {
		return limitStart{s.CountsFrom, "the cluster's start"}
	}
	return limitStart{s.CountsFrom, strconv.Quote(s.Command)}
}

// explain adds the origin to the error of a missed limit.
func (o limitStart) explain(err error) error {
	if !isUnmet(err) {
		return err
	}
	return fmt.Errorf("%w; the limit counts from %s", err, o.name)
}

// observedEvent is an observed event, with the origin of its limits.
type observedEvent struct {
	timeline.Observation
	from limitStart
}

func (a observedEvent) within(limit time.Duration) (took time.Duration, kept bool) {
	return a.Within(a.from.at, limit)
}

// slowerThan reports whether the event took longer after its origin than another one after its own.
func (a observedEvent) slowerThan(b observedEvent) bool {
	return !a.Already && (b.Already || a.Seen.Sub(a.from.at) > b.Seen.Sub(b.from.at))
}

// judge returns an error if the event came later than the limit. what completes the text "it took 5 s for ...".
func (a observedEvent) judge(limit time.Duration, what string) error {
	took, kept := a.within(limit)
	if kept {
		return nil
	}
	return a.from.explain(a.blame("too late: it took %s for %s, expected within %s", seconds(took), what, seconds(limit)))
}

// blame returns the error for a late event. It blames the cluster, unless the machine stood still.
func (a observedEvent) blame(format string, args ...any) error {
	if a.Stalled {
		return fmt.Errorf("%w: %s", errStoodStill, fmt.Sprintf(format, args...))
	}
	return unmetf(format, args...)
}
