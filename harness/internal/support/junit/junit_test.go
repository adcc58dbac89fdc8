package junit

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func written(t *testing.T, cases ...Case) string {
	t.Helper()
	var text strings.Builder
	if err := new(report).with("scenario", cases).write(&text); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestReport(t *testing.T) {
	got := written(t,
		Case{Class: "rr", Name: "single", Outcome: Pass, Folder: "runs/a", Took: 1500 * time.Millisecond},
		Case{Class: "rr", Name: "single", Outcome: Fail, Reason: "too late\nby 2 s", Folder: "runs/b", Took: time.Hour},
		Case{Class: "brr", Name: "single", Reason: "interrupted"},
		Case{Class: "brr", Name: "loss", Outcome: Skipped, Reason: "needs Linux"},
	)
	const want = `<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="scenario" tests="4" failures="1" errors="1" skipped="1" time="3601.500">
    <testcase classname="rr" name="single" time="1.500">
      <system-out>logs: runs/a</system-out>
    </testcase>
    <testcase classname="rr" name="single (2)" time="3600.000">
      <failure message="too late">too late&#xA;by 2 s&#xA;logs: runs/b</failure>
      <system-out>logs: runs/b</system-out>
    </testcase>
    <testcase classname="brr" name="single" time="0.000">
      <error message="interrupted">interrupted</error>
    </testcase>
    <testcase classname="brr" name="loss" time="0.000">
      <skipped message="needs Linux">needs Linux</skipped>
    </testcase>
  </testsuite>
</testsuites>
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("want -, got +:\n%s", diff)
	}
}

func TestTextStaysText(t *testing.T) {
	for text, want := range map[string]string{
		`"/></failure>]]>&amp; ü`: `"/></failure>]]>&amp; ü`,
		"\x1b[31m\x00\xff":        "\ufffd[31m\ufffd\ufffd", // XML 1.0 cannot hold these bytes
	} {
		var read report
		if err := xml.Unmarshal([]byte(written(t, Case{Name: text, Outcome: Fail, Reason: text})), &read); err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		if got := read.Suites[0].Cases[0]; got.Name != want || *got.Failure != (failureElement{want, want}) {
			t.Errorf("name %q and failure %q, want %q in each", got.Name, *got.Failure, want)
		}
	}
	if got := written(t, Case{Folder: "[[ATTACHMENT|key]]"}); strings.Contains(got, "[[ATTACHMENT|") {
		t.Errorf("a folder's name attaches a file:\n%s", got)
	}
}

func TestWriteError(t *testing.T) {
	_, closed := io.Pipe()
	if err := closed.Close(); err != nil {
		t.Fatal(err)
	}
	if err := new(report).write(closed); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("got %v, want the writer's error", err)
	}
}
