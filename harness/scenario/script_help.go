package scenario

import (
	"fmt"
	"strings"
)

// wordGroups has the commands of the script language by purpose, the most used first.
var wordGroups = []struct{ title, names string }{
	{"Run a test", "cluster await kill restart menu expect sleep"},
	{"Stop and add processes", "pause resume interrupt unplug add machines"},
	{"Break and repair the network", "partition cut loss heal mend"},
	{"Measure, and allow false failures", "calm allow faulty converge"},
	{"Other commands", "repeat rekey"},
	{"Only in the simulator (backend sim)", "network slow clock distance calls leave redirect ghosts"},
}

// Words returns a description of the script language for people, with an entry for each word.
func Words() string {
	var b strings.Builder
	b.WriteString(exampleHelp)
	table := commandTable()
	for _, group := range wordGroups {
		fmt.Fprintf(&b, "\n%s:\n", group.title)
		for name := range strings.FieldsSeq(group.names) {
			w := table[name]
			help := strings.ReplaceAll(w.help, "\n", "\n      ")
			fmt.Fprintf(&b, "  %s\n      %s\n", strings.TrimSpace(name+" "+w.usage), help)
		}
	}
	return b.String() + argumentsHelp + fmt.Sprintf(engineHelp, strings.Join(engineWords, " "))
}

const engineHelp = `
Commands of Go's testscript also work: %s.
They do not act on the cluster: stop ends the script, and wait waits for a
program that exec has started.
`

const exampleHelp = `A script has one command on each line, and # begins a comment. For example:

    cluster 8 brr
    await joined
    kill node8
    await dead node8 within 30s
    expect alive others
`

const awaitHelp = `Wait until a condition is true, and fail if it became true later than D after the last ` +
	`command that changed the cluster, even if the line runs much later. For results and menu, a line typed at the ` +
	`menu counts as such a command. For dead and alive, the default is "bound" (see Durations).
  joined            all nodes have heard of each other
  settled           they have joined, and reached the steady state; ends
                    at a random point of the protocol's schedule
  results           the test case has written its result
  dead, alive       the monitor has declared the nodes failed, or alive
  menu              the monitor has printed a matching text`

const expectHelp = `Fail unless a condition is true.
  dead, alive       the monitor now considers the nodes failed, or alive
  rules             nodes and monitor follow the protocol's definition;
                    checked at the end, for the whole run
  results           N test cases have ended
  observers-wrong   nodes suspect a running peer at most P% of the time;
                    70%..80% is a range
These conditions are about the result of the last test case:
  case, nodes       its number, and the size of the cluster
  victims           the nodes that failed or came back
  within            it came at most D after the kill or restart
  false-failures    how often a running node was declared failed; the
                    count in results.txt is accepted too
  false-suspicions  how often a node suspected a running peer
  disputed          how many nodes the case gave up waiting for
  gossip            new heartbeats spread among the nodes meanwhile
  figures           its time and its message count are plausible`

const argumentsHelp = `
Names (NAME, NODE, FROM, TO):
    node3, node2..node4    one node, or a range
    monitor, provider      the two servers
    others                 all nodes that are not down, paused or cut off
    newest                 the node with the highest number
    machine 2              all nodes of that machine

A machine is a group of nodes, or a real computer on Kubernetes and over SSH.
Machine 1 runs node1. The monitor and the provider do not die with a machine.

Durations (D) are terms joined by +, such as fail+2*gossip:
    20s                    a fixed time; --speed divides it, on any line
    heartbeat, gossip      the cluster's intervals
    fail                   T_fail: the silence after which a node is suspected
    bound                  the worst-case time for the monitor to notice the
                           last death or return, or for test case 3 to end

Counts (N) after expect may be ranges such as 0..3.

Variables:
    $PROTOCOL, $NODES, $SPEED    from the settings or the cluster line
    $LAST, $LAST2, $LAST3        the last node, and the two before it
    $BEGIN                       settled, or joined above 32 nodes; the
                                 setting BEGIN overrides it, and measure
                                 gives all its rows the same value
    $PAUSE, or any other name    from a line such as "env PAUSE=5s", or from
                                 "gossiprpc measure --vary"

A line that begins with a condition runs only if the condition is true:
    [sim], [!ssh]          the run uses this backend, or does not
    [cut], [partition],    the backend supports this command
    [loss], [unplug]
    [monitor]              the cluster has a monitor

How a run is judged:
  - "alive" is true if the monitor has a sign of life from the node and has not
    declared it failed. Without a monitor, "dead" is true if all other nodes
    have declared it failed, and "alive" if none of them has.
  - An expectation fails if the node is neither, such as one never heard of.
  - A run fails if a running node is declared failed. If the computer stalled
    just before, the result is unknown instead.
  - A node that is paused or cut off may be declared failed. If a node was
    down, paused or cut off for at least half of T_fail, a verdict is also
    allowed for T_fail after its return.

What a run measures:
  - Detection times count from a kill, pause or partition. If there are several,
    the longest time is reported. "more than 3" means that the event had not
    come after 3 s, when the fault or the run ended.
  - Rates cover the time from "await joined" or "await settled" to the end, or
    the last "calm" if the script has one.
`
