package compare

import (
	"fmt"
	"math"
	"os"
	"time"

	"gossiprpc/harness/backend/live"
	"gossiprpc/internal/gossip"
)

// verdict is what the monitor or a node has said about a node, in real time.
type verdict struct {
	by gossip.Address
	live.Verdict
}

// logged returns the verdicts in the log of a node.
func logged(by gossip.Address, file string) ([]verdict, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	said, err := live.Verdicts(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	all := make([]verdict, len(said))
	for i, v := range said {
		all[i] = verdict{by, v}
	}
	return all, nil
}

// alarms counts the verdicts "failed" between two times.
func alarms(all []verdict, from, to time.Time) (count int) {
	for _, v := range all {
		if v.Failed && !v.At.Before(from) && v.At.Before(to) {
			count++
		}
	}
	return count
}

// found returns the seconds from a death to the verdict of the last judge, or NaN if one of them does not
// consider the victim failed.
func found(all []verdict, judges []gossip.Address, victim gossip.Address, died time.Time) float64 {
	last := 0.0
	for _, judge := range judges {
		latest := verdict{}
		for _, v := range all {
			if v.by == judge && v.About == victim {
				latest = v
			}
		}
		if !latest.Failed {
			return math.NaN()
		}
		last = max(last, latest.At.Sub(died).Seconds())
	}
	return last
}
