package interop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/python"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/gossip"
)

// watch runs a mix with a Python monitor. The run passes if three things are true: every Go node
// reports that it suspects the dead node, no live node is suspected by all Go nodes, and the menu
// ends case 1. A mix without Go nodes tests the provider: see [pythonMonitorDriver.checkProvider].
func watch(ctx context.Context, o Options, b harness.Backend, spec protocol.Spec, report Report) (Report, error) {
	options := o.scenario(b, spec)
	report.seed = cmp.Or(o.seed, 1)
	options.Name, options.Seed = report.Mix.Name, report.seed
	if err := options.Validate(); err != nil {
		return report, err
	}
	s, err := scenario.Open(ctx, options)
	if err != nil { // as for a script, a cluster that does not start is a result of this run alone
		report.Verdict, report.Reasons = new(pythonMonitorDriver).judge(err)
		report.Folder = o.Runs
		return report, nil
	}
	p := catalog.Parameters{Protocol: spec, Timing: python.OriginalTiming().Scaled(o.Speed), Freshness: o.Freshness}
	// The bound is that of rounds which are not aligned, as those of the Python nodes are not.
	w := &pythonMonitorDriver{
		session: s, cluster: s.Cluster(), options: o, mix: report.Mix,
		bound: p.DetectionBound(o.Nodes, 1),
	}
	report.Verdict, report.Reasons = w.judge(w.run(ctx, spec.Name))
	report.Cases, report.Folder = w.cases, s.Folder()
	s.Judge(report.asError()) // for verdict.json
	return report, s.Close()
}

// asError returns the error for which a session gets the report's verdict, or nil for a pass.
func (r Report) asError() error {
	if r.Verdict == harness.Pass {
		return nil
	}
	err := errors.New(strings.Join(r.Reasons, "; "))
	if r.Verdict == harness.Fail {
		return harness.Unmet(err)
	}
	return err
}

// pythonMonitorDriver runs the test cases with a Python monitor, which writes no results that a script could read.
type pythonMonitorDriver struct {
	session *scenario.Session
	cluster harness.Cluster
	options Options
	mix     Mix
	bound   time.Duration
	blocks  int  // number of results that the menu has printed
	busy    bool // the menu is still in a case that has not ended
	cases   []Case
}

// inVain reports whether a wait has timed out.
func inVain(err error) bool { return harness.Blames(err) && !errors.Is(err, harness.ErrEnded) }

func (w *pythonMonitorDriver) judge(err error) (harness.Verdict, []string) {
	verdict, reasons := harness.Pass, []string(nil)
	for _, c := range w.cases {
		if c.Verdict != harness.Pass && !c.Seen {
			verdict = c.Verdict
			reasons = append(reasons, c.Name+": "+c.Note)
		}
	}
	if err != nil {
		reasons = append(reasons, err.Error())
		if harness.Blames(err) {
			verdict = harness.Fail
		} else if verdict != harness.Fail {
			verdict = harness.Unknown
		}
	}
	return verdict, reasons
}

func (w *pythonMonitorDriver) run(ctx context.Context, protocol string) error {
	for _, line := range []string{"allow dead others", "await joined"} { // the cases compare the verdicts themselves
		if met, err := w.session.Try(line); err != nil || !met {
			return cmp.Or(err, harness.Unmet(errors.New("the nodes have not joined")))
		}
	}
	if w.mix.golang(w.options.Nodes) == 0 {
		return w.checkProvider(ctx, protocol)
	}
	nodes := w.cluster.Nodes()
	victim := nodes[w.options.Nodes-1]
	if err := w.runCase(ctx, "1", []string{victim}, victim); err != nil || !w.options.Watch {
		return err
	}
	if err := w.runCase(ctx, "2", []string{nodes[4], nodes[5], victim}, nodes[4], nodes[5]); err != nil {
		return err
	}
	return w.runCase(ctx, "3", []string{nodes[4], nodes[5]}, victim)
}

// runCase carries out a test case and records its result. It kills or restarts the named nodes, and
// then begins the case at the menu. At the end it compares the nodes that the monitor has declared
// dead with dead.
func (w *pythonMonitorDriver) runCase(ctx context.Context, menu string, dead []string, names ...string) error {
	if w.busy {
		return nil // the previous case has not ended
	}
	verb := "kill"
	if menu == "3" {
		verb = "restart"
	}
	at, what := w.cluster.Now(), verb+" "+strings.Join(names, " ")
	for _, line := range []string{what, "menu " + menu} {
		if err := w.session.Do(line); err != nil {
			return err
		}
	}
	// The original ends cases 2 and 3 when all views agree, even if they are wrong, or never. If
	// most nodes are Python nodes, its verdicts may also be wrong in case 1.
	otherwise, seen := harness.Unknown, true
	if menu == "1" {
		if err := w.suspected(ctx, names[0], at); err != nil {
			return err
		}
		otherwise, seen = harness.Fail, 2*w.mix.golang(w.options.Nodes) < w.options.Nodes
	}
	c, err := w.menuEnds(ctx, "case "+menu+" ("+what+")", at, otherwise)
	if err != nil {
		return err
	}
	_, held, err := w.cluster.AliveDead(ctx)
	if err != nil {
		return err
	}
	c.Seen = seen
	c.Note = strings.TrimSpace(c.Note + " declared failed: " + w.names(held))
	if c.Verdict == harness.Pass && w.names(held) != strings.Join(dead, " ") {
		c.Verdict = harness.Fail
		c.Note += ", actually dead: " + strings.Join(dead, " ")
	}
	w.cases = append(w.cases, c)
	return nil
}

// suspected waits until the Go nodes' rows of the suspect matrix are right, and records the result
// as a case.
func (w *pythonMonitorDriver) suspected(ctx context.Context, victim string, at time.Time) error {
	rows := Case{Name: "Go nodes suspect " + victim, Verdict: harness.Pass}
	var detail string
	var unanswered error
	err := w.session.Until("the Go nodes to suspect "+victim, w.bound, func() (bool, string, error) {
		detail, unanswered = w.rows(ctx, victim)
		return unanswered == nil && detail == "", detail, ctx.Err()
	})
	rows.Took = w.cluster.Now().Sub(at)
	if inVain(err) {
		rows.Verdict, rows.Note, err = harness.Fail, detail, nil
		if unanswered != nil {
			rows.Verdict, rows.Note = harness.Unknown, unanswered.Error()
		}
	}
	if err == nil {
		w.cases = append(w.cases, rows)
	}
	return err
}

// rows describes what is wrong in the Go nodes' rows of the suspect matrix. It returns "" if every
// live Go node suspects the victim and no live node is suspected by all of them.
func (w *pythonMonitorDriver) rows(ctx context.Context, victim string) (string, error) {
	matrix, err := w.cluster.SuspectMatrix(ctx)
	if err != nil {
		return "", err
	}
	mapping, err := w.cluster.Mapping(ctx)
	if err != nil {
		return "", err
	}
	suspects := func(observer, observed string) bool {
		i, j := mapping[w.cluster.Address(observer)], mapping[w.cluster.Address(observed)]
		return i < len(matrix) && j < len(matrix[i]) && matrix[i][j] == 1
	}
	var wrong []string
	var observers []string
	for _, n := range w.cluster.Nodes() {
		if n == victim || w.mix.Python(n) {
			continue
		}
		observers = append(observers, n)
		if !suspects(n, victim) {
			wrong = append(wrong, n+" does not suspect "+victim)
		}
	}
	for _, n := range w.cluster.Nodes() {
		all := !slices.ContainsFunc(observers, func(o string) bool { return o != n && !suspects(o, n) })
		if n != victim && len(observers) > 2 && all {
			wrong = append(wrong, "all Go nodes suspect "+n)
		}
	}
	return strings.Join(wrong, ", "), nil
}

func (w *pythonMonitorDriver) names(addresses []gossip.Address) string {
	var names []string
	for _, n := range w.cluster.Nodes() {
		if slices.Contains(addresses, w.cluster.Address(n)) {
			names = append(names, n)
		}
	}
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, " ")
}

// menuEnds waits until the menu has printed one more result. If it prints none in time, the case
// gets the verdict in otherwise.
func (w *pythonMonitorDriver) menuEnds(
	ctx context.Context, what string, at time.Time, otherwise harness.Verdict,
) (Case, error) {
	c := Case{Name: what, Verdict: harness.Pass}
	err := w.session.Until("the end of "+what, 2*w.bound, func() (bool, string, error) {
		text, err := w.cluster.MenuOutput(ctx)
		return err == nil && strings.Count(text, "Consensus Achieved") > w.blocks, "", ctx.Err()
	})
	c.Took = w.cluster.Now().Sub(at)
	switch {
	case err == nil:
		w.blocks++
	case inVain(err):
		w.busy = true
		c.Verdict, c.Note, err = otherwise, fmt.Sprintf("not ended after %.1f s;", c.Took.Seconds()), nil
	}
	return c, err
}
