package compare

import (
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/trial"
)

// faultCondition is what a cluster has to bear in a trial.
type faultCondition struct {
	name, title string
	trial.Trial // without a cluster
}

// conditions returns the conditions that the user has chosen, in the order of the table.
func conditions(v settings.Values) ([]faultCondition, error) {
	power, quarter := v.Power(), max(2, v.Nodes/4)
	lossy := trial.Trial{Loss: v.Loss, ServersLoss: v.Loss, Power: power}
	slow := trial.Trial{Slow: v.Slow, Power: power, Nodes: v.Nodes}
	all := []faultCondition{
		{"crash", "a process crashes", trial.Trial{}},
		{"power", "a machine loses power", trial.Trial{Power: true}},
		{
			"rack", fmt.Sprintf("%d nodes with consecutive numbers die at once", quarter),
			trial.Trial{Power: v.Death != "crash", Rack: true, Deaths: quarter},
		},
		{"hang", "a process hangs for good", trial.Trial{Hang: true}},
		{"loss", lossTitle(v.Loss, "all messages"), lossy},
		{"slow", fmt.Sprintf("a death with %d of %d nodes slow", slow.SlowNodes(), v.Nodes), slow},
		{"pause", "a process stalls for 5 s", trial.Trial{Fault: trial.Pause}},
		{"blip", "a node's network is down for 2 s", trial.Trial{Fault: trial.Blip}},
		{"lossy", "a node loses 80 % of what it sends for a minute", trial.Trial{Fault: trial.Lossy}},
		{"deaf", "a node receives nothing for 20 s, twice", trial.Trial{Fault: trial.Deaf}},
		{"link", "the link between two nodes is down for a minute", trial.Trial{Fault: trial.DeadLink}},
	}
	var names []string
	for _, c := range all {
		names = append(names, c.name)
	}
	chosen := strings.Fields(strings.ToLower(strings.ReplaceAll(v.Conditions, ",", " ")))
	for _, name := range chosen {
		if !slices.Contains(names, name) {
			return nil, settings.Wrongf("unknown condition %q, want some of %s", name, strings.Join(names, ", "))
		}
	}
	off := map[string]bool{
		"crash": power, "power": v.Death == "crash", "loss": v.Loss == 0, "slow": v.Slow == 0,
		"hang": true, // the table has no room for it
	}
	return slices.DeleteFunc(all, func(c faultCondition) bool {
		return len(chosen) == 0 && off[c.name] || len(chosen) > 0 && !slices.Contains(chosen, c.name)
	}), nil
}

func lossTitle(loss float64, messages string) string {
	return fmt.Sprintf("a death with %.4g %% of %s lost", 100*loss, messages)
}

// inRealTime returns the condition as real backends inject it. They lose no messages to or from the monitor.
func (c faultCondition) inRealTime() faultCondition {
	if c.ServersLoss > 0 {
		c.title, c.ServersLoss = lossTitle(c.Loss, "the messages between nodes"), 0
	}
	return c
}

// atRest reports whether a single node dies, and nothing happens before.
func (c faultCondition) atRest() bool {
	return c.Fault == nil && !c.Rack && !c.Hang && c.Loss == 0 && c.Slow == 0
}

// crashes reports whether a process dies while its machine stays up.
func (c faultCondition) crashes() bool { return c.Fault == nil && !c.Hang && !c.Power }

// takesDeath reports whether the setting DEATH says how the nodes die.
func (c faultCondition) takesDeath() bool { return c.Rack || c.name == "loss" || c.name == "slow" }

// needs returns the commands for [harness.Can] that a backend must have.
func (c faultCondition) needs() (commands []string) {
	if c.Fault != nil {
		commands = append(commands, c.Fault.Needs)
	}
	if c.Fault == trial.Lossy {
		commands = append(commands, harness.LossOfOne)
	}
	if c.Power {
		commands = append(commands, "unplug")
	}
	if c.Hang {
		commands = append(commands, "pause")
	}
	if c.Loss > 0 {
		commands = append(commands, "loss")
	}
	return commands
}

// headline has the metrics of the plot. A description says which runs they leave out.
var headline = history.Named("verdict_s", "false_verdicts_per_hour", "wrong_suspicion_percent", "wire_bytes_per_node_s")

// Measures of deaths, of a calm, and of half-broken nodes.
var (
	ofDeaths = history.Named("first_suspicion_s", "verdict_s", "first_verdict_s")
	ofCalm   = history.Named("false_verdicts_per_hour", "wrong_suspicion_percent", "messages_per_node_s",
		"wire_bytes_per_node_s", "processor_ms_per_node_s")
	ofFaults = history.Named("healthy_nodes_failed", "faulty_node_verdicts", "verdict_changes")
)
