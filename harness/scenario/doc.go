// Package scenario tests a failure detector with a script. A script starts a cluster, injects faults, and states
// which nodes must be declared failed:
//
//	cluster 8 rr
//	await joined
//	kill node8
//	await dead node8
//	expect alive others
//
// To run one, start from [DefaultOptions], choose a backend such as [gossiprpc/harness/sim.Backend], and call [Run].
// The [Outcome] says pass, fail or unknown, and names a folder with the logs, events and results.
//
// [Words] describes the script's commands. A [Session] runs them one at a time, and [Rehearse] checks a script
// without starting real processes.
//
// # The parts
//
// A run has one account of what happened: its timeline, from package harness/internal/timeline.
//
//	script ─▶ commands ─▶ cluster ─▶ poller
//	             │ actions             │ observations
//	             └─────▶ timeline ◀────┘
//	                        ├─▶ checks ─▶ findings ─▶ Outcome, verdict.json
//	                        ├─▶ metrics
//	                        └─▶ events.jsonl ─▶ web UI, replay
//
// The type run (run.go) only connects these parts. The files of each part share a prefix:
//
//	script_*   parse the script, and read its names and durations
//	plan*      turn the options and the cluster line into a description of the cluster
//	command*   act on the cluster, and add actions to the timeline; command_table.go lists all commands
//	poll*      let time pass, ask the cluster, and add observations to the timeline
//	check*     judge the timeline, with one checker for each subject of await and expect
//	report_*   write the progress, the log and the run's folder
//
// bounds.go calculates the default limits, and metrics.go feeds package history.
//
// Three rules hold throughout:
//
//   - Only the timeline knows which processes run and which links are cut.
//   - A limit counts from the last command that changed the cluster. For "await menu" and "await results", a line
//     typed at the menu counts too. "expect within" counts from the kill or restart.
//   - An event is judged by when a poll first saw it, not by when the script asked about it.
//
// # From the mage target to results.txt
//
// This is what "BACKEND=compose go tool mage scenario:single rr 8" does:
package scenario
