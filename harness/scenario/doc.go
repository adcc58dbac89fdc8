// Package scenario tests a failure detector with a script. A script starts a cluster, injects faults, and states
// which nodes must be declared failed. This one uses the protocol Round Robin, and "others" means all running nodes:
//
//	cluster 8 rr
//	await joined
//	kill node8
//	await dead node8
//	expect alive others
//
// To run one, start from [DefaultOptions], choose a backend such as [gossiprpc/harness/sim.Backend], and call [Run].
// The [Outcome] says pass, fail, or unknown if the run proves nothing. It names a folder with the logs and results.
//
// Besides its nodes, a cluster has a provider, which hands out the member list, and a monitor. The monitor gives the
// verdicts: it declares nodes failed or alive. A number typed at its menu starts a test case, which ends with a block
// of text in the file results.txt.
//
// [Words] describes the script's commands. A [Session] runs them one at a time, and [Rehearse] checks a script
// without starting real processes.
//
// # The parts
//
// A run has one account of what happened: its timeline, from package harness/internal/script/timeline.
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
//	script_*   check the script before the run, and pass its lines to testscript
//	setup*     pass the options and the cluster line to harness/internal/plan, which resolves them
//	command*   act on the cluster, and add actions to the timeline
//	poll*      let time pass, ask the cluster, and add observations to the timeline
//	check*     judge the timeline, with one checker each for verdicts, test cases, joining and so on
//	report_*   write the progress, the log and the run's folder
//
// Package harness/internal/script/syntax has the table of all commands, and turns a line into an action.
// bounds.go calculates the default time limits. metrics.go feeds harness/history, which calculates the metrics.
//
// Three rules hold throughout:
//
//   - Only the timeline knows which processes run and which links are cut.
//   - A time limit starts at the event that its line waits for, such as the node's death. [Words] has all five rules
//     by which a run is judged, and rules_search_test.go looks for runs that break them.
//   - An event is judged by when it happened, as exactly as the polls can tell, not by when the script asks about it.
//
// Two ways to write one experiment give the same result. equivalence_test.go checks that.
//
// # From the mage target to results.txt
//
// This is what "BACKEND=compose go tool mage scenario:single rr 8" does:
//
//  1. Scenario.Single in magefile.go builds the program gossiprpc, and runs "gossiprpc scenario single".
//  2. Package harness/program reads the flags and variables, and has harness/internal/commands/settings check and combine
//     them. commands.PlayScript turns the settings into [Options] with a backend, and calls [Run] with
//     scenarios/single.txt.
//  3. Run rehearses the script, and writes a copy in which "kill" has another name, because testscript has its own kill.
//     Testscript runs that copy (script_engine.go): it evaluates conditions and variables, and calls run.execute for
//     each of our commands. The line "cluster" starts the backend: harness/internal/backend/compose finds the
//     containers, and opens a bash in each by "docker exec". Package harness/internal/backend/cluster starts the monitor, the
//     provider and the nodes as jobs of these shells.
//  4. "kill $LAST" (command_process.go), here node8, adds an action to the timeline, and has its shell send SIGKILL.
//  5. "menu 1" (command.go) writes "1" to the monitor's standard input, which starts test case 1.
//  6. "await results" (check_case.go) polls until results.txt has a new block. poll_results.go parses the block, and
//     compares its text with the format of the Python program that this project ports.
//  7. The "expect" lines check the block's numbers. Meanwhile check_false_failures.go has checked that no running
//     node is declared failed without an [Excuse]. check_end.go waits for the verdicts that are still due.
//  8. Run ends the processes. For the line "expect rules", check_rules.go then compares their flight records with the
//     definition of the protocol. Run writes verdict.json, and package harness/internal/commands prints the table of results.
//
// # Names in the code
//
// docs/GLOSSARY.md defines the terms of the manual.
//
//   - A Backend (package harness) starts a Cluster, on which the commands act.
//   - A Place (harness/internal/backend/place) runs processes and holds their files. It is this computer, or a shell in a
//     container, in a pod or on another computer.
//   - A Role (harness/internal/backend/cluster) is a process that the cluster needs, such as node3. Its Seat is the place
//     where it runs, with its address and its command.
//   - A Ground provides the seats of one run, and cleans up afterwards. For the backend docker, it creates the
//     network and the containers.
//   - In released names, a word is a command of the script language, as in [Words]. To play a script is to run it, and
//     to plan it is to work out its settings, as in [Options.Planned].
//   - The diary, as in [Options.Diary], is events.jsonl.
//   - The type harness.Verdict is the result of a whole run, not a verdict about a node.
package scenario
