package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness"
	"gossiprpc/harness/backend/local"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
	"gossiprpc/harness/tasks/tools"
	"gossiprpc/harness/upkeep/mutants"
)

// raceFlag returns -race if the race detector works. On Linux it needs a C compiler, which a
// machine with only Go lacks.
func raceFlag(ctx context.Context, out io.Writer) []string {
	if runtime.GOOS != "darwin" {
		cc, err := tools.Output(ctx, "go", "env", "CC")
		cgo, errCgo := tools.Output(ctx, "go", "env", "CGO_ENABLED")
		_, errCC := exec.LookPath(strings.Fields(cc + " none")[0])
		if errors.Join(err, errCgo, errCC) != nil || cgo != "1" {
			fmt.Fprintln(out, "no C compiler here: the tests run without the race detector")
			return nil
		}
	}
	return []string{"-race"}
}

// unraced are the packages that are tested without the race detector. They only calculate in
// virtual time, and take ten times as long with it. The tests of harness/measure run simulations
// side by side under the race detector.
var unraced = []string{
	"gossiprpc/harness/faults/chaos", "gossiprpc/harness/faults/small", "gossiprpc/harness/measure/figures",
	"gossiprpc/harness/sim/claims", "gossiprpc/harness/sim/truth", "gossiprpc/harness/faults",
	"gossiprpc/harness/sim", "gossiprpc/docs/tutorial",
}

// inRealTime are the packages whose tests mostly wait for clusters, containers and the browser. They run one after
// the other, beside stages that calculate.
var inRealTime = []string{
	"gossiprpc/harness/accept/archive", "gossiprpc/harness/accept/attacks", "gossiprpc/harness/accept/browser",
	"gossiprpc/harness/accept/byhand", "gossiprpc/harness/accept/scrape", "gossiprpc/harness/backend/docker",
	"gossiprpc/harness/backend/swarm",
}

// ofTiming are the packages whose tests judge the timing of nodes. They need little of the processor, but with a low
// priority their nodes miss rounds.
var ofTiming = []string{"gossiprpc/harness/check", "gossiprpc/nodes"}

// ciSeeds is the number of seeds of chaos that CI plays, which takes about a minute.
const ciSeeds = 2000

// agreedSeeds is the number of them that CI plays again with nodes that decide by themselves, and with the library.
const agreedSeeds = 500

// testFlags are the flags of go test in test:all. The timeout is for the tests of one package, and allows for a busy
// machine. The stage "vet and lint" has vetted the tests.
var testFlags = []string{"-timeout", "30m", "-vet=off"}

// otherTests runs all tests but those of the packages inRealTime and ofTiming, with the race detector where it works.
func otherTests(ctx context.Context, out io.Writer, race []string) (testCounts, error) {
	under, err := packagesBut(ctx, func(name string) bool {
		return slices.Contains(slices.Concat(unraced, inRealTime, ofTiming), name)
	})
	if err != nil {
		return testCounts{}, err
	}
	t, err := goTest(ctx, out, ".", nil, slices.Concat(race, testFlags), under...)
	rest, errRest := goTest(ctx, out, ".", []string{"GOGC=400"}, testFlags, unraced...) // saves a fifth of the time
	t, err = t.plus(rest), errors.Join(err, errRest)
	for _, module := range []string{"deploy/kubernetes/check", "harness/peers/memberlist"} {
		more, errMore := goTest(ctx, out, module, nil, nil, "./...")
		t, err = t.plus(more), errors.Join(err, errMore)
	}
	return t, err
}

// play plays the seeds of chaos from 1 to last in a process of its own, whose priority can be low. detector is a
// setting, such as AGREE=on.
func play(ctx context.Context, out io.Writer, last int, detector, runs string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	environ := []string{"SEED=", "PROTOCOL=", "AGREE=", fmt.Sprintf("SEEDS=1-%d", last), detector, "RUNS=" + runs}
	return command(ctx, out, environ, self, "chaos")
}

// finishedNodes checks that the finished nodes pass all steps of gossiprpc check. It skips a language that this
// machine lacks, except in CI, where it fails. The counts have the nodes that passed only at the second try.
func finishedNodes(ctx context.Context, out io.Writer, v settings.Values) (t testCounts, err error) {
	check := func(node, protocol, program string, try ...string) error {
		if err := exec.CommandContext(ctx, program, try...).Run(); err != nil && os.Getenv("CI") == "" {
			fmt.Fprintf(out, "\n%s is not checked: %s: %v\n", node, program, err)
			return nil
		}
		return t.twice(ctx, out, node, func() error {
			return tasks.Check(ctx, out, []string{"RUNS=" + v.Runs, "PROTOCOL=" + protocol}, tasks.CheckOptions{Command: node})
		})
	}
	err = errors.Join(
		check("nodes/python", "scrr", "python3", "-c", ""),
		check("nodes/ruby", "brr", "ruby", "-rxmlrpc/server", "-rwebrick", "-e", ""),
	)
	return t, err
}

// testAll runs every check of the project. Its last line counts the tests and scenarios.
func testAll(ctx context.Context, out io.Writer, environ []string) error {
	v, err := settings.Read("test", environ)
	if err != nil {
		return err
	}
	o, err := tasks.ReadOptions(v, out)
	if err != nil {
		return err
	}
	fmt.Fprintln(out, "build, vet and lint, licences, the same bytes twice, tests, chaos, some mutants,\n"+
		"scenarios, nodes in other languages, soak, scenarios in containers, replay: up to 40 minutes on two cores")
	if _, err := local.Build(ctx); err != nil { // otherwise tests would write the programs at the same time
		return err
	}
	race := raceFlag(ctx, out)
	later, err := os.CreateTemp("", "gossiprpc-test-*.txt")
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\nstages that mostly calculate run beside those that mostly wait; their output is in %s until the end\n",
		later.Name())
	calculated, s := stages{out: later}, stages{out: out}
	var others sync.WaitGroup
	var t testCounts
	others.Go(func() { t = calculate(ctx, &calculated, race, v) })
	timed, outcomes := useRealTime(ctx, &s, race, v, o)
	others.Wait()
	s.errs = append(append(s.errs, move(out, later)), calculated.errs...)
	s.took, t = append(s.took, calculated.took...), t.plus(timed)
	s.run("replay", func() error { return replayAll(ctx, out, outcomes) })
	for _, outcome := range outcomes {
		if outcome.Verdict == harness.Pass {
			t.passed++
		} else {
			t.failed++
		}
	}
	screen := terminal.On(out)
	tasks.PrintResults(screen, outcomes)
	return s.conclude(screen, t)
}

// move writes the text in a file to out, and removes the file.
func move(out io.Writer, file *os.File) error {
	text, err := os.ReadFile(file.Name())
	if err != nil {
		return err
	}
	if _, err := out.Write(text); err != nil {
		return err
	}
	return errors.Join(file.Close(), os.Remove(file.Name()))
}

// calculate runs the stages that need the processor most of the time. It leaves the processor to [useRealTime], which
// runs beside it.
func calculate(ctx context.Context, s *stages, race []string, v settings.Values) (t testCounts) {
	s.errs = append(s.errs, yieldToOthers())
	s.run("build", func() error { return build(ctx, s.out) })
	s.run("vet and lint", func() error { return errors.Join(tidy(ctx, s.out), vet(ctx, s.out), lint(ctx, s.out)) })
	s.run("licences", func() error { return licences(ctx, s.out) })
	s.run("the same bytes twice", func() error { return reproducible(ctx, s.out) })
	s.run("other tests", func() (err error) {
		t, err = otherTests(ctx, s.out, race)
		return err
	})
	s.run(fmt.Sprintf("chaos, seeds 1 to %d", ciSeeds), func() error {
		return play(ctx, s.out, ciSeeds, "AGREE=off", v.Runs)
	})
	s.run(fmt.Sprintf("chaos among nodes that decide by themselves, seeds 1 to %d", agreedSeeds), func() error {
		return play(ctx, s.out, agreedSeeds, "AGREE=on", v.Runs)
	})
	s.run(fmt.Sprintf("chaos among members of the library, seeds 1 to %d", agreedSeeds), func() error {
		return play(ctx, s.out, agreedSeeds, "PROTOCOL=library", v.Runs)
	})
	s.run("some mutants", func() error { return mutants.Sample(ctx, s.out) })
	return t
}

// useRealTime runs the stages that wait most of the time. It returns the counts of the tests, and the scenarios.
func useRealTime(ctx context.Context, s *stages, race []string, v settings.Values, o scenario.Options,
) (t testCounts, outcomes []scenario.Outcome) {
	flags := slices.Concat(race, testFlags, []string{"-p", "1"})
	s.run("tests in real time", func() (err error) {
		t, err = goTest(ctx, s.out, ".", nil, flags, inRealTime...)
		return err
	})
	s.run("scenarios", func() (err error) {
		outcomes, err = ciScenarios(ctx, s.out, o)
		return err
	})
	s.run("nodes in other languages", func() error {
		var beside errgroup.Group
		var text bytes.Buffer
		var tests testCounts
		beside.Go(func() (err error) {
			tests, err = goTest(ctx, &text, ".", nil, flags, ofTiming...)
			return err
		})
		nodes, err := finishedNodes(ctx, s.out, v)
		err = errors.Join(err, beside.Wait())
		t = t.plus(nodes).plus(tests)
		_, errOut := text.WriteTo(s.out)
		return errors.Join(err, errOut)
	})
	s.run("soak", func() error { return ciSoaked(ctx, s.out, v) })
	s.run("scenarios in containers", func() error {
		contained, err := ciContainers(ctx, s.out, v, o)
		outcomes = append(outcomes, contained...)
		return err
	})
	return t, outcomes
}

// ciScenarios runs the three cases of all protocols at five times the normal speed, and the
// demo of one protocol at normal speed, with processes on this machine. It also runs two
// scripts that do not run in containers, or should run outside of them too.
func ciScenarios(ctx context.Context, out io.Writer, o scenario.Options) ([]scenario.Outcome, error) {
	o.Backend = &local.Backend{}
	full := o
	full.Speed = 1
	o.Speed = 5
	outcomes, err := tasks.ThreeCases(ctx, out, o)
	if err != nil {
		return outcomes, err
	}
	o.Protocol = full.Protocol
	for _, more := range []struct {
		name   string
		relays bool // the script cuts links between nodes
	}{{"tls", false}, {"one-way", true}} {
		o.Backend = &local.Backend{Relays: more.relays}
		outcome, err := tasks.Announced(ctx, out, o, more.name)
		if err != nil {
			return outcomes, err
		}
		outcomes = append(outcomes, outcome)
	}
	outcome, err := tasks.Announced(ctx, out, full, "demo")
	if err != nil {
		return outcomes, err
	}
	return append(outcomes, outcome), nil
}
