package scenario

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/audit"
	"gossiprpc/harness/internal/script/rules"
)

// RuleCheck is the result of one of the rules that the command "expect rules" checks.
type RuleCheck struct {
	Rule   string `json:"rule"`
	Result string `json:"result"` // pass, fail or skipped
	Detail string `json:"detail"` // what was examined, the first violation, or why the rule was skipped
}

// ruleChecker runs "expect rules".
type ruleChecker struct {
	runContext
	enabled bool
}

func (c *ruleChecker) enable() { c.enabled = true }

// check checks the whole run against the definitions of the protocol and the consensus, if the script has asked
// for that. The cluster must be closed, because its flight records are complete only then.
//
// complete says whether the script has reached its end. Only then is a rule that has examined nothing worth a note.
func (c *ruleChecker) check(text []byte, complete bool) (checks []RuleCheck) {
	if !c.enabled {
		return nil
	}
	spec := c.setup.spec
	spec.Nodes = c.timeline.Size()
	results, unrecorded, err := audit.Run{Spec: spec.ClusterSpec, Names: c.names.byAddress, Began: c.log.began}.Check()
	if err != nil {
		results = rules.Skipped(c.setup.spec.Protocol.Name, err.Error())
		switch {
		case c.setup.options.Unrecorded || !complete && errors.Is(err, audit.ErrUnrecorded):
		case c.setup.spec.Program.Foreign():
			c.log.say("the rules are not checked: they do not apply to other systems")
		case errors.Is(err, audit.ErrOtherVersion) && c.setup.options.Backend.Name() == "sim": // so the version is the same
			c.findings.doubt("the rules are not checked, because a replay of the run gives other results: " +
				"does the protocol read the clock, a global random source or the order of a map?")
		default:
			c.findings.note("the rules are not checked: %v", err)
		}
	}
	var held []string
	skipped := 0
	for _, result := range results {
		check := RuleCheck{result.Rule, string(harness.Pass), plural(result.Count, result.Unit)}
		switch {
		case result.Idle && complete:
			check.Result, check.Detail = "skipped", result.Skipped
			note := fmt.Sprintf("the rule %q has examined nothing: %s", result.Rule, result.Skipped)
			if len(unrecorded) == 0 && c.isStandardCase(text) {
				c.findings.doubt("%s", note)
			} else {
				c.findings.note("%s", note)
			}
		case result.Skipped != "":
			check.Result, check.Detail = "skipped", result.Skipped
			skipped++
		case result.Broken != "":
			check.Result, check.Detail = string(harness.Fail), result.Broken
			c.findings.fail("the rule %q is broken: %s", result.Rule, result.Broken)
		default:
			c.findings.countExpectation()
			if result.Count > 0 {
				held = append(held, result.Rule)
			}
			if len(unrecorded) > 0 {
				check.Detail += fmt.Sprintf("; no record of %s", listed(unrecorded))
			}
		}
		checks = append(checks, check)
	}
	if complete && err == nil && skipped > 0 {
		c.findings.note("%d of %d rules were skipped; the details say why", skipped, len(results))
	}
	if len(held) > 0 {
		c.log.remark("these rules have held: %s", strings.Join(held, ", "))
	}
	return checks
}

// isStandardCase reports whether the run is a shipped test case whose settings give each rule something to examine. In
// a small cluster, the protocol random has too few targets to test their randomness. At a high speed, a busy machine
// may skip rounds.
func (c *ruleChecker) isStandardCase(text []byte) bool {
	is := func(name string) bool {
		shipped, err := Scenarios.ReadFile("scenarios/" + name + ".txt")
		return err == nil && bytes.Equal(text, shipped)
	}
	long := is("demo") || c.setup.options.begin() == AtRest && (is("single") || is("simultaneous") || is("revive"))
	calm := c.setup.unusual() == "" && roundTrip(c.cluster) < c.setup.spec.Timing.Gossip/8 &&
		(c.setup.options.Speed <= 1 || isVirtual(c.cluster))
	return long && calm && c.timeline.Size() >= DefaultOptions().Nodes && c.timeline.Size() <= mostAtRest
}
