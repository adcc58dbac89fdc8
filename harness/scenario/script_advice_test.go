package scenario

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

// runJoined runs lines, separated by " / ", in a simulated cluster whose nodes have joined.
func runJoined(t *testing.T, detector, lines string) Outcome {
	t.Helper()
	script := "cluster 4 " + detector + "\nawait joined\n" + strings.ReplaceAll(lines, " / ", "\n")
	out, _ := runSettled(t, nil, script, func(o *Options) { o.Backend, o.Seed, o.Unrecorded = sim.Backend{}, 1, true })
	return out
}

// TestAdviceRepairsTheScript requires the error to quote the lines that were meant, and those lines to pass.
func TestAdviceRepairsTheScript(t *testing.T) {
	for _, c := range []struct{ script, wrong, meant string }{
		{"kill node3 / %s", "expect dead node3 within 30s", "await dead node3 within 30s"},
		{"kill node3 / %s", "await dead node3 30s", "await dead node3 within 30s"},
		{"kill node3 / %s", "expect dead node3", "await dead node3"},
		{"kill node3 / await dead node3 / restart node3 / %s", "expect alive node3 in 20s", "await alive node3 within 20s"},
		{"pause node3 / await dead node3 / resume node3 / %s", "expect alive node3", "await alive node3"},
		{"%s / expect alive others", "pause node3 2s", "pause node3 / sleep 2s / resume node3"},
		{"%s / await alive others", "kill node3 for 2s", "kill node3 / sleep 2s / restart node3"},
		{"%s / expect alive others", "partition node3 1s", "partition node3 / sleep 1s / mend"},
		{"kill node3 / await dead node3 / %s / await alive node3", "heal", "restart node3"},
		{"pause node3 / await dead node3 / %s / sleep 20s / expect alive node3", "heal", "resume node3"},
		{"%s / await dead node3", "kill node3 in 5s", "sleep 5s / kill node3"},
		{"%s", "expect alive node3 for 30s", "sleep 30s / expect alive node3"},
		{"%s / await dead node3", "cut node3 node1", "partition node3"},
		{"%s / cut node3 others / [monitor] cut node3 monitor / cut others node3 / await dead node3 within 1m", "", "allow dead node3"},
	} {
		for _, detector := range []string{"brr", "brr monitor=off"} {
			got := strings.Join(runJoined(t, detector, fmt.Sprintf(c.script, c.wrong)).Reasons, "\n")
			for want := range strings.SplitSeq(c.meant, " / ") {
				if !strings.Contains(got, `"`+want+`"`) {
					t.Errorf("%s, %q: %s; want the advice %q", detector, c.wrong, got, want)
				}
			}
			if out := runJoined(t, detector, fmt.Sprintf(c.script, c.meant)); out.Verdict != harness.Pass {
				t.Errorf("%s, %q: %s %q", detector, c.meant, out.Verdict, out.Reasons)
			}
		}
	}
}

func TestNoAdviceWithoutALikelyMistake(t *testing.T) {
	for _, lines := range []string{
		"expect dead node3", "await dead node3", "kill node3 / await dead node3 within 1s", "pause node9", "pause 5s",
		"cut node1 node2 / await dead node3", "kill node3 / expect dead node2",
		"cut node3 others / cut node3 monitor / await dead node3 within 1s",
	} {
		if got := runJoined(t, "brr", lines).Reasons; len(got) != 1 || strings.Contains(got[0], "write") {
			t.Errorf("%s: %q, want one reason without advice", lines, got)
		}
	}
}

// The help of pause says to expect a node alive just before its resume.
func TestAdviceToResumeFirst(t *testing.T) {
	const (
		paused = "pause node3 / sleep 25s / "
		resume = `"resume node3"`
	)
	for lines, want := range map[string]string{
		paused + "expect alive node3 / resume node3":                           "",
		paused + "expect alive node1..node4 / sleep 1s / resume node3":         "",
		"repeat 2 pause node3 ; sleep 25s ; expect alive node3 ; resume node3": "",
		paused + "expect alive node3":                                          resume,
		paused + "await alive node3 / resume node3":                            resume,
		"pause node3 / resume node3 / " + paused + "expect alive node3":        resume,
		"kill node4 / " + paused + "expect alive node3 node4 / resume node3":   `"restart node4"`,
	} {
		out := runJoined(t, "brr", lines)
		_, advice, _ := strings.Cut(strings.Join(out.Reasons, "\n"), "write ")
		if out.Verdict != harness.Fail || strings.TrimSuffix(advice, " first") != want {
			t.Errorf("%s: %s %q, want a failure with the advice %q", lines, out.Verdict, out.Reasons, want)
		}
	}
}

func TestNoAdviceToAwaitAWithdrawnVerdict(t *testing.T) {
	out := runOnBackend(t, withoutStateMaps, 1,
		"cluster 6 brr; await settled; kill node6; pause node1; await dead node6; resume node1; "+
			"repeat 9 sleep 1s ;\texpect dead node6")
	if got := fmt.Sprint(out.Reasons); !strings.Contains(got, "withdrew") || strings.Contains(got, "write") {
		t.Errorf("%s, want the withdrawal without advice", got)
	}
}

func TestARowHasItsOwnResult(t *testing.T) {
	const died, result = "kill node3 / await dead node3 / ", "kill node3 / menu 1 / await results / "
	for lines, want := range map[string]string{
		died + "expect alive node3":                            "pass",
		died + "exists nothing":                                "pass",
		died + "await dead node2":                              "pass fail",
		result + "expect dead node2":                           "pass",
		result + "expect victims node2":                        "fail",
		result + "await dead node3 / expect within 1s":         "fail pass",
		"loss 100% from node2 / sleep 1m / " + died + "heal\n": "pass",
	} {
		out := runJoined(t, "brr", lines)
		var got []string
		for _, row := range out.Awaited {
			got = append(got, string(row.Verdict))
		}
		if strings.Join(got, " ") != want || out.Verdict == harness.Pass {
			t.Errorf("%s: the rows have %q and the run %s, want %s and no pass", lines, got, out.Verdict, want)
		}
	}
}

func TestAHeadingIsNoFile(t *testing.T) {
	for text, line := range map[string]int{ // 0: the script is accepted
		"-- part 1 --\ncluster 4 rr":                              1,
		"cluster 4 rr\r\n\r\n-- part 2 --\r\nkill node1":          3,
		"kill node1\n-- node1 --\nexpect dead node1":              2,
		"exec echo part 2\n-- part 2 --\n# why\nKill node1":       2,
		"grep x data\n-- data --\nx\n\n-- a --\nawait dead node1": 5,
		"stop\n-- notes --\nsome text":                            2,
		"add\n-- part 2 --\nexpect failed node2":                  2,
		"add\n-- part 2 --\nawait menu Failed:":                   2,
		"kill node1\n-- end --":                                   0,
		"add\n-- notes --\nKill the last node\nAdd two more":      2,
		"add\n-- notes --\nWait a minute, or\nsleep longer.":      2,
		"add\n-- notes --\nSome text.\n[sim] kill $A node1":       2,
		"add\n-- end --\n-- check --\ngrep x results.txt":         3,
		"exec ls\n-- часть --\nkill machine 2":                    2,
		"exec sh a\n-- a --\nsh b\n-- b --\nsleep 1":              0,
		"exec ls\n-- b --\n# b\nsleep 1":                          2,
		"grep kill 'part 2'\n-- part 2 --\nkill node1":            0,
		"exec sh -c '. ./a.sh; ls'\n-- a.sh --\nkill 0":           0,
		"exec sh a\n-- a --\nsh b\n-- b --\nawait x":              0,
		"cd dir\nexists a\n-- dir/a --":                           0,
		"exec make\n-- Makefile --\nall:":                         0,
		"grep x $FILE\n-- a --\nx":                                0,
	} {
		_, err := parse("mine.txt", []byte(text))
		place := new(PlaceError)
		if errors.As(err, &place); place.Line != line || err != nil && !strings.Contains(err.Error(), "#") {
			t.Errorf("%q: %v, want advice at line %d", text, err, line)
		}
	}
}

func TestTheAdviceOnCommandsThatShareALine(t *testing.T) {
	const want = "write each command on a line of its own"
	for _, line := range []string{"pause node1 ; sleep 2s", "pause node1 ; sleep 2s ; resume node1"} {
		if got := strings.Join(runJoined(t, "brr", line).Reasons, "\n"); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %q", line, got, want)
		}
	}
}
