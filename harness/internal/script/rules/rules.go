// Package rules checks a run against the definitions of the gossip protocols and of the monitor's consensus.
//
// A rule has a function for each statement of docs/HOW-IT-WORKS.md that it covers, and gives it both bounds: too early
// or too much, and too late or never. It compares what a process did with what the same process had received until
// then, on that process's own clock. Lost and delayed messages, stalls and a record that ends early therefore cannot
// break a rule. They only change what the process had to do.
//
// The package states the rules of the nodes and the monitor a second time, and must not import the code that it
// checks. Package audit feeds it from the flight records of a run.
package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// rule describes one rule for the results.
type rule struct {
	name     string
	unit     string // what the rule counts
	protocol string // the only protocol that has the rule; empty: all have it
	needs    string // why the rule has had nothing to examine if its count is 0; empty: that count is fine
	process  string // the server that the rule is about; empty: it is about nodes
}

var (
	targets    = rule{name: "targets", unit: "round", needs: "no node knew exactly the nodes on the provider's list"}
	randomness = rule{
		name: "randomness", unit: "draw", protocol: "random",
		needs: "the nodes had too few free choices to tell chance from a schedule",
	}
	timeout   = rule{name: "timeout", unit: "suspicion"}
	sequence  = rule{name: "sequence check", unit: "turn", protocol: "scrr", needs: "the ring was never stable"}
	clearing  = rule{name: "clearing", unit: "cleared suspicion"}
	reports   = rule{name: "reports", unit: "report", needs: "no node sent a report"}
	restart   = rule{name: "restart", unit: "restart"}
	joining   = rule{name: "joining", unit: "handshake message", needs: "no node took part in a handshake"}
	heartbeat = rule{name: "heartbeat", unit: "heartbeat", needs: "no node sent a heartbeat"}
	digest    = rule{name: "digest", unit: "digest", needs: "no node sent a digest"}
	retries   = rule{name: "retries", unit: "round", needs: "no node had a round with a complete ring and only gossip"}

	// pythonRestart is left out of the results of a run in which no Python node has restarted.
	pythonRestart = rule{name: "Python restart", unit: "direct answer"}

	memberList    = rule{name: "member list", unit: "list", process: "provider", needs: "nobody asked for the list"}
	consensus     = rule{name: "consensus", unit: "verdict", process: "monitor"}
	promptVerdict = rule{name: "prompt verdict", unit: "verdict", process: "monitor"}
	withdrawal    = rule{name: "withdrawal", unit: "withdrawn verdict", process: "monitor"}
	falseFailures = rule{name: "false failures", unit: "withdrawn verdict", process: "monitor"}
	endOfCase     = rule{name: "end of case", unit: "test case", process: "monitor"}

	all = []rule{
		targets, randomness, retries, digest, joining, heartbeat, timeout, sequence, clearing, reports, restart,
		pythonRestart, memberList, consensus, promptVerdict, withdrawal, falseFailures, endOfCase,
	}
)

// tolerance lets a process treat the very instant of a deadline either way.
const tolerance = time.Millisecond

// Result is the outcome of one rule. The rule has held if Skipped and Broken are both empty.
type Result struct {
	Rule    string
	Count   int    // how many rounds, suspicions and so on the rule has examined
	Unit    string // what Count counts, in the singular
	Skipped string // why the rule has judged nothing
	Idle    bool   // the rule applies to the run, and is skipped only because it has had nothing to examine
	Broken  string // the earliest violation, with its time and nodes
}

// ruleFindings collects the findings of one rule over all processes.
type ruleFindings struct {
	Result
	applied  bool // the rule applies to at least one process
	brokenAt time.Duration
}

// Checker checks the processes of one run, one after the other.
type Checker struct {
	protocol string
	names    map[gossip.Address]string
	tallies  map[rule]*ruleFindings
	starts   map[gossip.Address]Step // the first step of each node's latest process
	odds     float64                 // see checkRandomness
	// fewChoices is true if a node of random calls nearly all its peers within T_fail. Its draws are then rarely free.
	fewChoices bool
}

// New returns a Checker for a run of the protocol. Its messages call the nodes by the given names.
func New(protocol string, names map[gossip.Address]string) *Checker {
	c := &Checker{protocol: protocol, names: names, tallies: map[rule]*ruleFindings{}, starts: map[gossip.Address]Step{}}
	for _, r := range all {
		c.tallies[r] = &ruleFindings{Rule: r.name, Unit: r.unit}
	}
	return c
}

// Defines reports whether the package has the definition of a protocol. For others it checks only the servers.
func Defines(protocol string) bool {
	return slices.Contains([]string{"random", "rr", "brr", "scrr"}, protocol)
}

// Results returns the outcome of each rule of the protocol.
func (c *Checker) Results() []Result {
	var results []Result
	for _, r := range all {
		if t := c.tallies[r]; c.has(r) && (r != pythonRestart || t.Count > 0 || t.Broken != "") {
			result := c.tallies[r].Result
			result.Skipped = c.whySkipped(r)
			result.Idle = result.Skipped != "" && c.tallies[r].applied && (r != randomness || !c.fewChoices)
			results = append(results, result)
		}
	}
	return results
}

// Skipped returns the results of a run that cannot be checked at all, for the given reason.
func Skipped(protocol, why string) []Result {
	results := New(protocol, nil).Results()
	for i := range results {
		results[i].Skipped = why
	}
	return results
}

func (c *Checker) has(r rule) bool { return r.protocol == "" || r.protocol == c.protocol }

func (c *Checker) whySkipped(r rule) string {
	switch t := c.tallies[r]; {
	case t.Broken != "":
		return ""
	case t.applied && t.Count == 0:
		return r.needs
	case t.applied:
		return ""
	case r.process != "":
		return "the run has no record of a Go " + r.process
	case !Defines(c.protocol):
		return "the rule is defined only for random, rr, brr and scrr"
	default:
		return cmp.Or(t.Skipped, "the run has no record of a Go node")
	}
}

// note adds what a rule's function has returned for a step at the given time.
func (t *ruleFindings) note(at time.Duration, count int, err error) {
	t.Count += count
	if err != nil && (t.Broken == "" || at < t.brokenAt) {
		t.Broken, t.brokenAt = fmt.Sprintf("at %.1f s, %v", at.Seconds(), err), at
	}
}

func (c *Checker) name(a gossip.Address) string { return cmp.Or(c.names[a], string(a)) }

func seconds(d time.Duration) string { return fmt.Sprintf("%g s", float64(d.Milliseconds())/1000) }
