// Package junit writes the results of runs as a JUnit XML report, for CI servers.
//
// The format has no standard. The report uses only what both GitLab's "Unit test reports" and the schema
// junit-10.xsd of Jenkins's xUnit plugin describe.
package junit

import (
	"encoding/xml"
	"fmt"
	"io"
	"strings"
	"time"
)

// Outcome says how a run ended.
type Outcome int

// The outcomes. Unknown is reported as an error, so that a run that proves nothing does not count as passed.
const (
	Unknown Outcome = iota
	Pass
	Fail
	Skipped
)

// Case is one run.
type Case struct {
	Class   string // groups cases; GitLab shows it as the suite
	Name    string
	Outcome Outcome
	Reason  string        // why the run did not pass
	Notes   []string      // remarks that do not change the outcome
	Folder  string        // where its logs are
	Began   time.Time     // by the wall clock; zero: unknown
	Took    time.Duration // by the wall clock
}

type report struct {
	XMLName xml.Name    `xml:"testsuites"`
	Suites  []testSuite `xml:"testsuite"`
}

type testSuite struct {
	Name     string     `xml:"name,attr"`
	Tests    int        `xml:"tests,attr"`
	Failures int        `xml:"failures,attr"`
	Errors   int        `xml:"errors,attr"`
	Skipped  int        `xml:"skipped,attr"`
	Time     string     `xml:"time,attr"`
	Cases    []testCase `xml:"testcase"`
}

type testCase struct {
	Class   string          `xml:"classname,attr"`
	Name    string          `xml:"name,attr"`
	Time    string          `xml:"time,attr"`
	Failure *failureElement `xml:"failure"`
	Error   *failureElement `xml:"error"`
	Skipped *failureElement `xml:"skipped"`
	Output  string          `xml:"system-out,omitempty"`
}

// failureElement repeats its message in its text, because GitLab shows only the text.
type failureElement struct {
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

// with returns the report with one more suite.
func (r report) with(suite string, cases []Case) report {
	all := testSuite{Name: suite, Tests: len(cases), Time: seconds(span(cases))}
	for _, c := range cases {
		all.add(c)
	}
	return report{Suites: append(r.Suites, all)}
}

// Stopped returns the case for runs that an error has prevented. Without it, a partial report would look like a pass.
func Stopped(suite string, err error) Case {
	return Case{Class: suite, Name: "the remaining runs", Outcome: Unknown, Reason: err.Error()}
}

// write numbers repeated names, because GitLab drops all but the first of them, and writes the report.
func (r report) write(w io.Writer) error {
	seen := map[[2]string]bool{}
	for _, suite := range r.Suites {
		for i, c := range suite.Cases {
			name := c.Name
			for n := 2; seen[[2]string{c.Class, name}]; n++ {
				name = fmt.Sprintf("%s (%d)", c.Name, n)
			}
			suite.Cases[i].Name, seen[[2]string{c.Class, name}] = name, true
		}
	}
	text, err := xml.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the JUnit report: %w", err)
	}
	if _, err := fmt.Fprintf(w, "%s%s\n", xml.Header, text); err != nil {
		return fmt.Errorf("write the JUnit report: %w", err)
	}
	return nil
}

// span returns how long the cases took together. Runs may overlap, so it is the time from the first start to the last
// end. Cases without a start are added to that.
func span(cases []Case) (total time.Duration) {
	var first, last time.Time
	for _, c := range cases {
		if c.Began.IsZero() {
			total += c.Took
			continue
		}
		if first.IsZero() || c.Began.Before(first) {
			first = c.Began
		}
		if end := c.Began.Add(c.Took); end.After(last) {
			last = end
		}
	}
	return total + last.Sub(first)
}

func (s *testSuite) add(c Case) {
	entry := testCase{Class: c.Class, Name: c.Name, Time: seconds(c.Took)}
	var lines []string
	for _, note := range c.Notes {
		lines = append(lines, "note: "+note)
	}
	if c.Folder != "" {
		lines = append(lines, "logs: "+c.Folder)
	}
	// GitLab attaches the file that the output names as [[ATTACHMENT|path]]. A name from the user must not do that.
	entry.Output = strings.ReplaceAll(strings.Join(lines, "\n"), "[[ATTACHMENT|", "[ [ATTACHMENT|")
	firstLine, _, _ := strings.Cut(c.Reason, "\n")
	why := &failureElement{Message: firstLine, Text: strings.TrimSpace(c.Reason + "\n" + entry.Output)}
	switch c.Outcome {
	case Pass:
	case Fail:
		entry.Failure = why
		s.Failures++
	case Skipped:
		entry.Skipped = why
		s.Skipped++
	case Unknown:
		entry.Error = why
		s.Errors++
	}
	s.Cases = append(s.Cases, entry)
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }
