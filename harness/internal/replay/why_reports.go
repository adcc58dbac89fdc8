package replay

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"
)

// runs reports whether an observer's own record shows that it runs at this time.
func (c *failureEvidence) runs(o *observer, at time.Duration) bool {
	return o.recorded && c.down[c.nodes[o.node].Name] == "" && (at-o.lastCall).Seconds() <= c.run.Fail
}

// uncountedDoubts returns the opinions of the running observers that a verdict of the monitor does not name. Only their
// own records tell what they thought, because their reports have not arrived.
func (c *failureEvidence) uncountedDoubts(at time.Duration, counted []int) (doubts []observerSuspicion) {
	if c.run.Alone || c.run.Note != "" { // under other rules, the opinions are inferred from the reports
		return nil
	}
	for _, node := range slices.Sorted(maps.Keys(c.observers)) {
		o := c.observers[node]
		if d := o.doubt(); node != c.node && !slices.Contains(counted, node) && c.runs(o, at) && d.last.message != "" {
			d.trusts = !d.since.Suspect
			doubts = append(doubts, d)
		}
	}
	return doubts
}

// hasUnrecordedObserver reports whether a running node has given a sign of life, but has no flight record.
func (c *failureEvidence) hasUnrecordedObserver() bool {
	for node, o := range c.observers {
		if node != c.node && !o.recorded && c.down[c.nodes[node].Name] == "" {
			return true
		}
	}
	return false
}

// hasUnknownObserver reports whether a node may run whose opinion is neither recorded nor among the counted ones.
func (c *failureEvidence) hasUnknownObserver(counted []int) bool {
	for node, about := range c.nodes {
		o := c.observers[node]
		if node != c.node && !slices.Contains(counted, node) && c.down[about.Name] == "" && (o == nil || !o.recorded) {
			return true
		}
	}
	return false
}

// atLeast returns a number of observers, as a lower bound if there may be more.
func (v *verdict) atLeast(observers int) string {
	if v.more {
		return fmt.Sprint("at least ", observers)
	}
	return strconv.Itoa(observers)
}

// suspecting returns the number of observers that suspected the node.
func (v *verdict) suspecting() int {
	return len(slices.DeleteFunc(slices.Clone(v.doubts), func(d observerSuspicion) bool { return d.trusts }))
}

// uncounted returns the number of observers that the verdict does not name.
func (v *verdict) uncounted() int {
	return len(slices.DeleteFunc(slices.Clone(v.doubts), func(d observerSuspicion) bool { return d.counted }))
}

// lateReport is the time after which a report counts as lost or late. An observer reports a suspicion at once.
const lateReport = time.Second / 4

// reportDelays returns a line for each observer whose opinion has reached the monitor late, or not at all.
func (c *failureEvidence) reportDelays(v *verdict) (text string) {
	if c.run.Alone || v.restart != 0 {
		return ""
	}
	for _, d := range v.doubts {
		o, name := d.observer, c.nodes[d.observer.node].Name
		// Until freed, the monitor took the observer's earlier report for its opinion.
		freed := o.silenced
		var line string
		switch {
		case d.counted && d.trusts:
			line = fmt.Sprintf("%s had withdrawn its suspicion at %s, but that report had not arrived", name,
				seconds(d.since.at))
		case d.counted && d.since.Suspect && d.reported.Suspect && d.reported.at-d.since.at > lateReport:
			freed = d.reported.at
			line = fmt.Sprintf("%s's report was lost or late, and its suspicion arrived only at %s", name, seconds(freed))
		case d.counted:
			continue
		case o.judges || freed == 0:
			line = name + " was not counted, because the monitor had no report from it about this node"
		default:
			line = fmt.Sprintf("%s's reports were lost or late, so the monitor did not count it from %s on", name,
				seconds(freed))
		}
		if freed == v.at && d.since.Suspect && v.at-d.since.at > lateReport && d.counted == d.reported.Suspect {
			line += "; that held the verdict back"
		}
		text += line + "\n"
	}
	return text
}
