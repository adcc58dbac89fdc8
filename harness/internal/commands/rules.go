package commands

import (
	"fmt"
	"slices"

	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

// printRules prints which rules of the protocol and the consensus each run has kept, broken or skipped.
func printRules(out *terminal.Screen, outcomes []scenario.Outcome) {
	if !slices.ContainsFunc(outcomes, func(o scenario.Outcome) bool { return len(o.Checks) > 0 }) {
		return
	}
	t := terminal.Table{
		Columns: []terminal.Column{
			{Title: "protocol", Same: true},
			{Title: "script", Same: true},
			{Title: "rule"},
			{Title: "result"},
			{Title: "details", Wrap: 20},
		},
		Colour: colourVerdicts,
	}
	for _, o := range outcomes {
		for _, c := range o.Checks {
			t.Row(o.Protocol, o.Name, c.Rule, c.Result, c.Detail)
		}
	}
	fmt.Fprintln(out)
	out.Table(t)
}
