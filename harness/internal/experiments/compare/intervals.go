package compare

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/commands/settings"
)

// timing returns a contestant's intervals: those that the user has set, and its defaults for the others.
func (c comparison) timing(of Contestant) protocol.Timing {
	if c.skips(of) != nil {
		return of.Timing.Scaled(of.speed)
	}
	return c.TimingOf(of.Protocol).Scaled(of.speed)
}

// skips returns why a contestant cannot take the user's intervals, or nil if it can.
func (c comparison) skips(of Contestant) error {
	if of.Foreign {
		return errors.New("other systems take their settings after the name, as in memberlist:speed=2")
	}
	if err := c.TimingOf(of.Protocol).Validate(); err != nil {
		return fmt.Errorf("the intervals do not go together: %w", err)
	}
	return nil
}

// typedIntervals returns the intervals that the user has given, as the user wrote them.
func (c comparison) typedIntervals() string {
	var all []string
	for _, name := range []string{"PROFILE", "HEARTBEAT", "GOSSIP", "FAIL"} {
		if text := c.Typed(name); text != "" {
			all = append(all, text)
		}
	}
	return strings.Join(all, ", ")
}

// checkIntervals prints a note for each contestant that the user's intervals do not affect. Intervals that are invalid
// for a contestant are an error, unless they suit the gossip protocols and only clash with its different defaults.
func (c comparison) checkIntervals(out io.Writer) error {
	given := c.typedIntervals()
	if given == "" || !slices.ContainsFunc(c.contestants, func(of Contestant) bool { return !of.Foreign }) {
		return nil
	}
	for _, of := range c.contestants {
		switch skipped := c.skips(of); {
		case skipped != nil && !of.Foreign && c.Choice.Timing.Validate() != nil:
			return settings.Wrongf("%s: %s: %w", given, of.Name, skipped)
		case skipped != nil:
			fmt.Fprintf(out, "note: %s: %s keeps its own intervals, because %v\n", given, of.Name, skipped)
		case of.speed != 1:
			fmt.Fprintf(out, "note: %s: %s divides these intervals by its speed\n", given, of.Name)
		}
	}
	return nil
}

// explainIntervals returns a line for each kind of contestant that uses the intervals in its own way.
func (c comparison) explainIntervals() string {
	var b strings.Builder
	for _, note := range intervalNotes {
		applies := func(of Contestant) bool { return !of.Foreign && catalog.StyleOf(of.Protocol) == note.style }
		if slices.ContainsFunc(c.contestants, applies) {
			b.WriteString(note.text + "\n")
		}
	}
	return b.String()
}

// intervalNotes has the kinds of detectors that use the intervals differently from the gossip protocols.
var intervalNotes = []struct {
	style catalog.Style
	text  string
}{
	{catalog.SWIM, "SWIM derives its timeouts from the heartbeat interval, not from T_fail."},
	{catalog.Library, "The library gossips only while something changes. Otherwise it makes one call every 0.75 T_fail."},
	{catalog.Guest, "A plug-in detector may ignore some intervals: the template of 'new detector' ignores T_fail."},
}
