package scenario

import (
	"errors"
	"fmt"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/audit"
	"gossiprpc/harness/internal/rules"
)

// RuleCheck is the result of one of the rules that the command "expect rules" checks.
type RuleCheck struct {
	Rule   string `json:"rule"`
	Result string `json:"result"` // pass, fail or skipped
	Detail string `json:"detail"` // what was examined, the first violation, or why the rule was skipped
}

// checkRules checks the whole run against the definitions of the protocol and the consensus, if the script has asked
// for that. The cluster must be closed, because its flight records are complete only then.
func (r *run) checkRules() []RuleCheck {
	if !r.expectsRules {
		return nil
	}
	results, unrecorded, err := audit.Run{Spec: r.spec, Names: r.byAddress, Began: r.began}.Check()
	if err != nil {
		results = rules.Skipped(r.spec.Protocol.Name, err.Error())
		switch {
		case r.options.Unrecorded:
		case errors.Is(err, audit.ErrOtherVersion) && r.options.Backend.Name() == "sim": // it runs this very code
			r.doubts = append(r.doubts, "the rules are not checked, because a replay of the run gives other results: "+
				"does the protocol read the clock, a global random source or the order of a map?")
		default:
			r.say("the rules are not checked: %v", err)
		}
	}
	var checks []RuleCheck
	var held []string
	for _, result := range results {
		check := RuleCheck{result.Rule, string(harness.Pass), plural(result.Count, result.Unit)}
		switch {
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
	return checks
}
