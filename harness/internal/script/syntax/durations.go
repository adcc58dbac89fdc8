package syntax

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
)

// DurationParser parses the durations in scripts. A duration is a sum of terms, such as "2*fail+gossip".
// Each term is a Go duration at SPEED=1 ("20s"), one of the cluster's intervals (heartbeat,
// gossip, fail) or the detection bound (bound). A term may have a factor.
type DurationParser struct {
	Speed  float64
	Timing protocol.Timing // the cluster's timing, already divided by Speed
	Bound  time.Duration
}

// MaxSpan is the longest duration in a script. It is far below the limit of [time.Duration].
const MaxSpan = 365 * 24 * time.Hour

const spanHelp = `want terms such as 20s, fail, 2*gossip or bound, joined by '+'`

// Parse returns the duration of a text.
func (s DurationParser) Parse(text string) (time.Duration, error) {
	var sum time.Duration
	for term := range strings.SplitSeq(text, "+") {
		d, ok := s.term(term)
		if !ok || d < 0 || d > MaxSpan {
			return 0, fmt.Errorf("%q is not a duration: %s", text, spanHelp)
		}
		if sum += d; sum > MaxSpan {
			return 0, fmt.Errorf("%q is longer than a year", text)
		}
	}
	return sum, nil
}

func (s DurationParser) term(term string) (time.Duration, bool) {
	factor, name, scaled := strings.Cut(term, "*")
	times := 1.0
	if !scaled {
		name = term
	} else {
		var err error
		if times, err = strconv.ParseFloat(factor, 64); err != nil || math.IsNaN(times) {
			return 0, false
		}
	}
	switch name {
	case "heartbeat":
		return product(times, s.Timing.Heartbeat), true
	case "gossip":
		return product(times, s.Timing.Gossip), true
	case "fail":
		return product(times, s.Timing.Fail), true
	case "bound":
		return product(times, s.Bound), true
	}
	d, err := time.ParseDuration(name)
	if err != nil {
		return 0, false
	}
	return product(times/s.Speed, d), true
}

// IsRelative reports whether an option of a cluster line builds on the interval that it sets, as fail=2*fail does.
func IsRelative(option string) bool {
	name, value, _ := strings.Cut(option, "=")
	return slices.Contains(strings.FieldsFunc(value, func(r rune) bool { return r == '+' || r == '*' }), name)
}

// product returns f times d. The result is limited to 2*MaxSpan, so that it cannot overflow.
func product(f float64, d time.Duration) time.Duration {
	return time.Duration(min(f*float64(d), 2*float64(MaxSpan)))
}
