package scenario

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/audit"
	"gossiprpc/harness/internal/rules"
	"gossiprpc/internal/plaintext"
)

// RuleCheck is the result of one of the rules that the command "expect rules" checks.
type RuleCheck struct {
	Rule   string `json:"rule"`
	Result string `json:"result"` // pass, fail or skipped
	Detail string `json:"detail"` // what was examined, the first violation, or why the rule was skipped
}

// checkRules checks the whole run against the definitions of the protocol and the consensus, if the script has asked
// for that. The cluster must be closed, because its flight records are complete only then.
//
// It also returns notes on the rules that should have been checked, and were not. complete says whether the script has
// reached its end. If not, it is no news that a rule has examined nothing.
func (r *run) checkRules(text []byte, complete bool) (checks []RuleCheck, notes []string) {
	if !r.expectsRules {
		return nil, nil
	}
	results, unrecorded, err := audit.Run{Spec: r.spec, Names: r.byAddress, Began: r.began}.Check()
	if err != nil {
		results = rules.Skipped(r.spec.Protocol.Name, err.Error())
		switch {
		case r.options.Unrecorded || !complete && errors.Is(err, audit.ErrUnrecorded):
		case r.chosen.Foreign():
			r.say("the rules are not checked: they do not apply to other systems")
		case errors.Is(err, audit.ErrOtherVersion) && r.options.Backend.Name() == "sim": // it runs this very code
			r.doubts = append(r.doubts, "the rules are not checked, because a replay of the run gives other results: "+
				"does the protocol read the clock, a global random source or the order of a map?")
		default:
			notes = append(notes, fmt.Sprintf("the rules are not checked: %v", err))
		}
	}
	var held []string
	for _, result := range results {
		check := RuleCheck{result.Rule, string(harness.Pass), plural(result.Count, result.Unit)}
		switch {
		case result.Idle && complete:
			check.Result, check.Detail = "skipped", result.Skipped
			note := fmt.Sprintf("the rule %q has examined nothing: %s", result.Rule, result.Skipped)
			if len(unrecorded) == 0 && r.isStandardCase(text) {
				r.doubts = append(r.doubts, note)
			} else {
				notes = append(notes, note)
			}
		case result.Skipped != "":
			check.Result, check.Detail = "skipped", result.Skipped
		case result.Broken != "":
			check.Result, check.Detail = string(harness.Fail), result.Broken
			r.wrong("the rule %q is broken: %s", result.Rule, result.Broken)
		default:
			r.expectations++
			if result.Count > 0 {
				held = append(held, result.Rule)
			}
			if len(unrecorded) > 0 {
				check.Detail += fmt.Sprintf("; no record of %s", listed(unrecorded))
			}
		}
		checks = append(checks, check)
	}
	if len(held) > 0 {
		r.remark("these rules have held: %s", strings.Join(held, ", "))
	}
	for _, note := range notes {
		r.folder.log(r.elapsed(), note)
	}
	return checks, notes
}

// isStandardCase reports whether the run is a shipped test case whose settings give each rule something to examine.
// Small clusters leave random too few choices, and a busy machine may skip the rounds of a faster cluster.
func (r *run) isStandardCase(text []byte) bool {
	is := func(name string) bool {
		shipped, err := Scenarios.ReadFile("scenarios/" + name + ".txt")
		return err == nil && bytes.Equal(text, plaintext.Decode(shipped))
	}
	long := is("demo") || r.options.begin() == AtRest && (is("single") || is("simultaneous") || is("revive"))
	calm := r.unusual() == "" && r.roundTrip() < r.spec.Timing.Gossip/8 && (r.options.Speed <= 1 || r.virtual())
	return long && calm && r.spec.Nodes >= DefaultOptions().Nodes && r.spec.Nodes <= mostAtRest
}
