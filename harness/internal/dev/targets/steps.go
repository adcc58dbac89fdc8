package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/support/terminal"
)

// inCI reports whether a machine runs the checks that has all tools. A missing tool is then a failure.
func inCI() bool { return os.Getenv("CI") != "" }

// steps runs the parts of a check one after the other, even if earlier ones have failed, and
// records how long each takes.
type steps struct {
	out    io.Writer
	larger []string // the sets of tests to which this one may leave a test: CI, test:all, kubernetes:test
	errs   []error
	took   []string
	tests  results
}

func (s *steps) run(name string, do func() error) {
	fmt.Fprintf(s.out, "\n== %s\n", name)
	began := time.Now()
	s.errs = append(s.errs, do())
	s.took = append(s.took, fmt.Sprintf("%s %v", name, time.Since(began).Round(time.Second)))
}

// test runs a step that has results of tests.
func (s *steps) test(name string, do func() (results, error)) {
	s.run(name, func() error {
		tests, err := do()
		s.tests = s.tests.update(tests)
		return err
	})
}

// beside runs steps that calculate, with a low priority, beside those that mostly wait.
func (s *steps) beside(calculate, wait func(*steps)) error {
	later, err := os.CreateTemp("", "gossiprpc-test-*.txt")
	if err != nil {
		return err
	}
	fmt.Fprintf(s.out, "\nsteps that calculate run beside those that wait; their output is in %s until the end\n",
		later.Name())
	others := steps{out: later}
	var running sync.WaitGroup
	running.Go(func() {
		others.errs = append(others.errs, yieldToOthers())
		calculate(&others)
	})
	wait(s)
	running.Wait()
	s.errs, s.took, s.tests = append(s.errs, others.errs...), append(s.took, others.took...), s.tests.update(others.tests)
	text, err := os.ReadFile(later.Name())
	if err == nil {
		_, err = s.out.Write(text)
	}
	return errors.Join(err, later.Close(), os.Remove(later.Name()))
}

// conclude prints how long each step took, the failures, and the counts. It returns an error if
// anything has failed.
func (s *steps) conclude() error {
	screen := terminal.On(s.out)
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf("\ntook: %s\n", strings.Join(s.took, ", ")), 2))
	err := errors.Join(append(s.errs, s.tests.report(s.out, inCI(), s.larger))...)
	if err != nil {
		fmt.Fprintf(s.out, "FAILED: %v\n", err)
	}
	fmt.Fprintln(s.out, s.tests.counts())
	if err != nil {
		return commands.Failed("%w", err) // also if a step has exit code 2
	}
	return nil
}
