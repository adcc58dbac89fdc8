package chaos

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/monitor/testcase"
)

// scriptWriter writes the lines of a plan as a scenario script. A script is stricter than a plan: it refuses lines
// without an effect, and knows fewer excuses. The writer leaves those lines out, and allows what the plan excuses.
type scriptWriter struct {
	truth *groundTruth
	text  strings.Builder
	// allowed has the lines "allow dead NAME" and "allow alive NAME" that the script has so far.
	allowed map[string]bool
	// caseRuns is true while the monitor runs a test case.
	caseRuns bool
	// longWait is true once the script has waited so long that a verdict may be overdue, and quiet is the time since the
	// last line that has acted.
	longWait bool
	quiet    time.Duration
}

func newScriptWriter(t *groundTruth, s Setup) *scriptWriter {
	w, c := &scriptWriter{truth: t, allowed: map[string]bool{}}, t.world.Config()
	options := strings.Fields(fmt.Sprintf("seed=%d align=%v freshness=%v", s.Seed, s.Aligned, s.Freshness))
	if s.Detector.Rule == detector.Phi {
		options = append(options, fmt.Sprintf("detector=phi:%g", s.Detector.Threshold))
	}
	if s.Quorum > 0 {
		options = append(options, fmt.Sprint("quorum=", s.Quorum))
	}
	if c.Alone() {
		options = append(options, "monitor=off")
	}
	options = slices.DeleteFunc(options, func(option string) bool {
		setting, _, _ := strings.Cut(option, "=")
		return plan.Cluster{Parameters: c.Parameters, Judges: c.Judges}.Idle(setting) != ""
	})
	fmt.Fprintln(&w.text, "cluster", s.Nodes, s.Protocol, strings.Join(options, " "))
	t.world.Observe(sim.Hooks{
		Result: func(testcase.Result) { w.caseRuns = false },
		Process: func(_ time.Duration, name string, change sim.Change) {
			w.caseRuns = w.caseRuns && (name != harness.Monitor || change != sim.Ended)
		},
	})
	return w
}

// script returns the script so far. A script goes on until each death is declared, so its end allows those that the
// plan has left undeclared.
func (w *scriptWriter) script() string {
	text := w.text.String()
	if names := w.undeclared(); len(names) > 0 && w.truth.failure == nil {
		text += "allow alive " + strings.Join(names, " ") + "\n"
	}
	return text
}

// beforeRestart allows the deaths that may long have been without a verdict. A script fails if a restart hides them.
func (w *scriptWriter) beforeRestart() {
	if w.longWait {
		w.allowUndeclared()
	}
}

// act writes a line that takes no time, unless it cannot act in this cluster.
func (w *scriptWriter) act(line, command string, args []string) {
	c := w.truth.world.Config()
	needsServers := command == "ghosts" || command == "network" && slices.Contains(args, "servers")
	if c.Alone() && needsServers || catalog.StyleOf(c.Protocol) == catalog.Guest && command == "clock" {
		return
	}
	w.quiet = 0
	if (command == "add" || command == "restart") && w.truth.world.Paused(harness.Provider) {
		line = "resume provider\n" + line + "\npause provider" // a script waits until the provider has registered a node
	}
	fmt.Fprintln(&w.text, line)
}

// menu writes a line that the monitor is about to read, unless its menu will refuse it.
func (w *scriptWriter) menu(line string, args []string) {
	world := w.truth.world
	if !w.truth.runs(harness.Monitor) {
		return
	}
	refused := false
	switch _, isCase := testcase.Lookup(args[0]); {
	case isCase:
		refused, w.caseRuns = w.caseRuns, true
	case args[0] == "cancel":
		refused, w.caseRuns = !w.caseRuns, false
	case args[0] == "forget" && len(args) == 2:
		_, known := world.Monitor().Node(world.Address(args[1]))
		refused = !known
	}
	if !refused {
		fmt.Fprintln(&w.text, line)
	}
}

// beforeWait allows verdicts on the running nodes that a fault may hide from their judges, and all verdicts of a
// detector that may err.
func (w *scriptWriter) beforeWait() {
	t := w.truth
	c := t.world.Config()
	nodesMisled := c.Alone() && (!t.whole() || t.peersLossy())
	for _, name := range t.nodes {
		monitorMisled := !c.Alone() && (t.serversLossy() || t.excuse(name) != "" && t.excuse(name) != scenario.WasDown)
		hidden := !t.alive(name) || t.state.Work(name) > 0 || nodesMisled || monitorMisled
		if hidden && t.world.Running(name) || c.Alone() && !t.agrees() {
			w.allow("dead", name)
		}
	}
}

// waited writes a line that has taken some time. converge expects true verdicts of and on all nodes in a script, but
// only of and on healthy ones in a plan. If the plan has passed with less, the script only lets the time pass.
func (w *scriptWriter) waited(line string, took time.Duration) {
	t := w.truth
	w.quiet += took
	w.longWait = w.longWait || w.quiet >= 4*t.world.Config().Timing.Fail
	if t.failure != nil || !strings.HasPrefix(line, "converge ") {
		fmt.Fprintln(&w.text, line)
		return
	}
	w.allowUndeclared()
	mayErr := catalog.StyleOf(t.world.Config().Protocol) == catalog.Guest
	if strings.HasPrefix(line, "converge nodes") && (mayErr || !t.whole() || !w.allSeeEachOther()) {
		line = fmt.Sprint("sleep ", took)
	}
	fmt.Fprintln(&w.text, line)
}

func (w *scriptWriter) allowUndeclared() {
	for _, name := range w.undeclared() {
		w.allow("alive", name)
	}
}

func (w *scriptWriter) allow(verdict, name string) {
	if line := "allow " + verdict + " " + name; !w.allowed[line] {
		w.allowed[line] = true
		fmt.Fprintln(&w.text, line)
	}
}

// undeclared returns the nodes that are down and that their judges have not declared failed, unless the script already
// allows that.
func (w *scriptWriter) undeclared() []string {
	t := w.truth
	return slices.DeleteFunc(slices.Clone(t.nodes), func(name string) bool {
		return t.world.Running(name) || w.allowed["allow alive "+name] || w.declared(name)
	})
}

// declared reports whether the monitor, and the nodes that give verdicts, consider a node failed or gone.
func (w *scriptWriter) declared(name string) bool {
	t := w.truth
	if monitor := t.world.Monitor(); monitor != nil {
		if seen, _ := monitor.Node(t.world.Address(name)); !seen.Failed {
			return false
		}
	}
	c, statuses := t.world.Config(), w.statuses(name)
	lives := func(s agreement.Status) bool { return s == agreement.Running || s == agreement.Suspicion }
	known := func(s agreement.Status) bool { return s != agreement.Unknown }
	return c.Judges == harness.MonitorAlone || !slices.ContainsFunc(statuses, lives) && slices.ContainsFunc(statuses, known)
}

// allSeeEachOther reports whether all running nodes consider each other alive.
func (w *scriptWriter) allSeeEachOther() bool {
	missing := func(s agreement.Status) bool { return s != agreement.Running && s != agreement.Suspicion }
	return !slices.ContainsFunc(w.truth.nodes, func(name string) bool {
		return w.truth.runs(name) && slices.ContainsFunc(w.statuses(name), missing)
	})
}

// statuses returns the status of a node at each other running node.
func (w *scriptWriter) statuses(name string) (all []agreement.Status) {
	t := w.truth
	about := func(m agreement.Member) bool { return m.Node.Name() == name }
	for _, judge := range t.nodes {
		if node := t.world.Node(judge); node != nil && judge != name && t.runs(judge) {
			status := agreement.Unknown
			verdicts, _ := node.Verdicts()
			if i := slices.IndexFunc(verdicts.Members, about); i >= 0 {
				status = verdicts.Members[i].Status
			}
			all = append(all, status)
		}
	}
	return all
}
