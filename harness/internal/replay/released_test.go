package replay_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/harness/internal/replay"
)

// Version 8d4defb has made these runs, and has printed their answers.txt. Its case 3 ended at the first heartbeat.
const (
	oldRevival = "testdata/8d4defb/revive-brr-4"
	oldLibrary = "testdata/8d4defb/single-library-4"
)

// Version c49b6ac7 has made these runs, and has printed their answers.txt.
const (
	laterRevival = "testdata/c49b6ac7/revive-scrr-4"
	laterLibrary = "testdata/c49b6ac7/single-library-4"
)

// Version 34d6956f has made these runs under edition 2 of the rules, and has printed their answers.txt.
const (
	secondRevival = "testdata/34d6956f/revive-rr-4"
	secondLibrary = "testdata/34d6956f/single-library-4"
)

// Version 7d4e8de9 has made these runs under edition 3 of the rules, and has printed their answers.txt.
const (
	thirdRevival = "testdata/7d4e8de9/revive-random-4"
	thirdLibrary = "testdata/7d4e8de9/single-library-4"
	thirdFaults  = "testdata/7d4e8de9/faults-brr-4"
)

// Version 4732c2da has made these runs under edition 4 of the rules, and has printed their answers.txt.
const (
	fourthRevival = "testdata/4732c2da/revive-scrr-4"
	fourthLibrary = "testdata/4732c2da/single-library-4"
	fourthFaults  = "testdata/4732c2da/faults-brr-4"
)

// Version 76dfd2a7 has made these runs under edition 5 of the rules, and has printed their answers.txt.
const (
	fifthRevival = "testdata/76dfd2a7/revive-rr-4"
	fifthLibrary = "testdata/76dfd2a7/single-library-4"
	fifthFaults  = "testdata/76dfd2a7/faults-brr-4"
)

// Version b0e2d93f (1.0.0) has made these runs under edition 6 of the rules, and has printed their answers.txt.
const (
	sixthRevival = "testdata/b0e2d93f/revive-random-4"
	sixthLibrary = "testdata/b0e2d93f/single-library-4"
	sixthFaults  = "testdata/b0e2d93f/faults-brr-4"
)

// Version 303f3cbb (1.1.0) has made these runs under edition 7 of the rules, and has printed their answers.txt.
const (
	seventhRevival = "testdata/303f3cbb/revive-brr-4"
	seventhLibrary = "testdata/303f3cbb/single-library-4"
	seventhFaults  = "testdata/303f3cbb/faults-brr-4"
)

// Version af9ca161 (1.1.1) has made these runs under edition 8 of the rules, and has printed their answers.txt.
const (
	eighthRevival = "testdata/af9ca161/revive-scrr-4"
	eighthLibrary = "testdata/af9ca161/single-library-4"
	eighthFaults  = "testdata/af9ca161/faults-brr-4"
)

// Version c1057987 (1.1.2) has made these runs under edition 9 of the rules, and has printed their answers.txt.
const (
	ninthRevival = "testdata/c1057987/revive-rr-4"
	ninthLibrary = "testdata/c1057987/single-library-4"
	ninthFaults  = "testdata/c1057987/faults-brr-4"
)

// Version 2563cdd9 (1.1.3) has made these runs under edition 9 too, and has printed their answers.txt. It counted too
// few bytes for SWIM's news of a departure.
const (
	laterNinthRevival   = "testdata/2563cdd9/revive-random-4"
	laterNinthLibrary   = "testdata/2563cdd9/single-library-4"
	laterNinthFaults    = "testdata/2563cdd9/faults-brr-4"
	laterNinthDeparture = "testdata/2563cdd9/leave-swim-4"
)

// Version b9908568 (1.1.4) has made these runs under edition 9 too, and has printed their answers.txt. One script has a
// check below a stop, and its run has no note about that.
const (
	thirdNinthRevival   = "testdata/b9908568/revive-scrr-4"
	thirdNinthLibrary   = "testdata/b9908568/single-library-4"
	thirdNinthFaults    = "testdata/b9908568/faults-brr-4"
	thirdNinthDeparture = "testdata/b9908568/leave-swim-4"
	thirdNinthStop      = "testdata/b9908568/stop-brr-4"
)

// Version 75d2b12d (1.1.5) has made these runs under edition 9 too, and has printed their answers.txt. One script has
// its only check below a stop, so its run has a note and no verdict.
const (
	fourthNinthRevival   = "testdata/75d2b12d/revive-brr-4"
	fourthNinthLibrary   = "testdata/75d2b12d/single-library-4"
	fourthNinthFaults    = "testdata/75d2b12d/faults-brr-4"
	fourthNinthDeparture = "testdata/75d2b12d/leave-swim-4"
	fourthNinthStop      = "testdata/75d2b12d/stop-brr-4"
)

// Version 26b7f603 (1.1.6) has made these runs under edition 9 too, and has printed their answers.txt. The run without
// a verdict has another reason than in 1.1.5.
const (
	fifthNinthRevival   = "testdata/26b7f603/revive-rr-4"
	fifthNinthLibrary   = "testdata/26b7f603/single-library-4"
	fifthNinthFaults    = "testdata/26b7f603/faults-brr-4"
	fifthNinthDeparture = "testdata/26b7f603/leave-swim-4"
	fifthNinthStop      = "testdata/26b7f603/stop-brr-4"
)

// Version 1c0c6c92 (1.1.7) has made these runs under edition 9 too, and has printed their answers.txt. In one script,
// converge does not wait for a paused node, and its run has no note about that.
const (
	sixthNinthRevival   = "testdata/1c0c6c92/revive-random-4"
	sixthNinthLibrary   = "testdata/1c0c6c92/single-library-4"
	sixthNinthFaults    = "testdata/1c0c6c92/faults-brr-4"
	sixthNinthDeparture = "testdata/1c0c6c92/leave-swim-4"
	sixthNinthConverge  = "testdata/1c0c6c92/converge-brr-4"
)

// Version ffca7ace (1.1.8) has made these runs under edition 9 too, and has printed their answers.txt. One run has the
// note on converge, in that version's words.
const (
	seventhNinthRevival   = "testdata/ffca7ace/revive-scrr-4"
	seventhNinthLibrary   = "testdata/ffca7ace/single-library-4"
	seventhNinthFaults    = "testdata/ffca7ace/faults-brr-4"
	seventhNinthDeparture = "testdata/ffca7ace/leave-swim-4"
	seventhNinthConverge  = "testdata/ffca7ace/converge-brr-4"
)

// Version 523d8171 (1.1.9) has made these runs under edition 9 too, and has printed their answers.txt. One run has
// passed in spite of false failures. In another, a voting node leaves and returns.
const (
	lastNinthRevival   = "testdata/523d8171/revive-rr-4"
	lastNinthLibrary   = "testdata/523d8171/single-library-4"
	lastNinthFaults    = "testdata/523d8171/faults-brr-4"
	lastNinthDeparture = "testdata/523d8171/leave-swim-4"
	lastNinthLoss      = "testdata/523d8171/lossy-swim-4"
	lastNinthVote      = "testdata/523d8171/vote-brr-4"
)

var releasedRuns = []string{
	oldRevival, oldLibrary, laterRevival, laterLibrary, secondRevival, secondLibrary,
	thirdRevival, thirdLibrary, thirdFaults, fourthRevival, fourthLibrary, fourthFaults,
	fifthRevival, fifthLibrary, fifthFaults, sixthRevival, sixthLibrary, sixthFaults,
	seventhRevival, seventhLibrary, seventhFaults, eighthRevival, eighthLibrary, eighthFaults,
	ninthRevival, ninthLibrary, ninthFaults,
	laterNinthRevival, laterNinthLibrary, laterNinthFaults, laterNinthDeparture,
	thirdNinthRevival, thirdNinthLibrary, thirdNinthFaults, thirdNinthDeparture, thirdNinthStop,
	fourthNinthRevival, fourthNinthLibrary, fourthNinthFaults, fourthNinthDeparture, fourthNinthStop,
	fifthNinthRevival, fifthNinthLibrary, fifthNinthFaults, fifthNinthDeparture, fifthNinthStop,
	sixthNinthRevival, sixthNinthLibrary, sixthNinthFaults, sixthNinthDeparture, sixthNinthConverge,
	seventhNinthRevival, seventhNinthLibrary, seventhNinthFaults, seventhNinthDeparture, seventhNinthConverge,
	lastNinthRevival, lastNinthLibrary, lastNinthFaults, lastNinthDeparture, lastNinthLoss, lastNinthVote,
}

func TestReplayBlamesTheRulesOfAnEarlierRelease(t *testing.T) {
	earlier := regexp.MustCompile(`an earlier release .* from event \d+ of \S+\.rec on`)
	for run, want := range map[string]bool{oldRevival: true, otherRules(t, simulated(t)): false} {
		_, err := replay.Folder(t.Context(), t.Output(), run)
		if !errors.Is(err, replay.ErrDiffers) || earlier.MatchString(err.Error()) != want {
			t.Errorf("%s: %v; want an earlier release named: %t", run, err, want)
		}
	}
	for _, run := range releasedRuns {
		if _, err := replay.Folder(t.Context(), t.Output(), run); err != nil && !earlier.MatchString(err.Error()) {
			t.Errorf("%s: %v; want equal effects, or an earlier release named", run, err)
		}
	}
}

func TestReplayPromisesOldVerdictsOnlyForAWholeRun(t *testing.T) {
	bare := t.TempDir()
	if err := os.CopyFS(filepath.Join(bare, "records"), os.DirFS(filepath.Join(oldRevival, "records"))); err != nil {
		t.Fatal(err)
	}
	for run, want := range map[string]string{oldRevival: "what happened then", bare: "that release or the run's folder"} {
		if _, err := replay.Folder(t.Context(), t.Output(), run); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: %v, want %q", run, err, want)
		}
	}
}

func TestReplayReportsThatItCannotPrintADifference(t *testing.T) {
	reader, out := io.Pipe()
	full := errors.New("disk full")
	reader.CloseWithError(full)
	if _, err := replay.Folder(t.Context(), out, oldRevival); !errors.Is(err, full) {
		t.Errorf("got %v, want the write error", err)
	}
}

func TestOldRunsGiveTheirOwnAnswers(t *testing.T) {
	for _, run := range releasedRuns {
		want, err := os.ReadFile(filepath.Join(run, "answers.txt"))
		if err != nil {
			t.Fatal(err)
		}
		last := regexp.MustCompile(`^the record ends at .*\n\n`).ReplaceAllString(at(t, run, time.Hour, "node1"), "")
		then, now := string(want), why(t, run, "node4")+last
		if strings.Contains(run, "library") {
			then, now = unpadded(withoutNews(then)), unpadded(now)
		}
		if slices.Contains([]string{oldLibrary, laterLibrary, secondLibrary, thirdLibrary}, run) {
			if strings.Count(now, "not recorded") != 5 {
				t.Errorf("%s: want no suspicion in any of the five rows:\n%s", run, now)
			}
			then, now = withoutSuspicions(then), withoutSuspicions(now)
		}
		if diff := cmp.Diff(then, now); diff != "" {
			t.Errorf("%s: then -, now +:\n%s", run, diff)
		}
	}
}

// withoutNews removes what these releases said about the library's signs of life, which no story can show.
func withoutNews(answer string) string {
	answer = regexp.MustCompile(`the last observer to hear.*\n(.+\n)+\n`).ReplaceAllString(answer, "")
	answer = regexp.MustCompile(`\S+ s +\d+ +\S+ \(\w+\)`).ReplaceAllString(answer, "unknown - -")
	return regexp.MustCompile(`\S+ s +\S+ \(\w+\)`).ReplaceAllString(answer, "unknown -")
}

func unpadded(answer string) string { return regexp.MustCompile(` +`).ReplaceAllString(answer, " ") }

// withoutSuspicions returns the sorted lines of an answer, up to the column of suspicions. For nodes that vote, these
// releases stored the gossip protocol's timeouts, which lead to no verdict.
func withoutSuspicions(answer string) string {
	answer = regexp.MustCompile(`(unknown( -)+|suspects it since|by then).*`).ReplaceAllString(answer, "$1")
	return strings.Join(slices.Sorted(strings.Lines(answer)), "")
}

// withoutStory returns a copy of a run under other rules that has only its records, and the harness's notes.
func withoutStory(t *testing.T, run string) string {
	t.Helper()
	run = otherRules(t, run)
	if err := os.Remove(filepath.Join(run, replay.StoryFile)); err != nil {
		t.Fatal(err)
	}
	return run
}

// Pages of open and export show the stream. Today's monitor would not end this case within the run.
func TestOldCaseEndsWhenItDid(t *testing.T) {
	result, err := os.ReadFile(filepath.Join(oldRevival, "results.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	for _, run := range []string{oldRevival, withoutStory(t, oldRevival)} {
		if !strings.Contains(stream(t, run), strings.TrimSpace(string(result))) {
			t.Errorf("the stream of %s lacks the result %s", run, result)
		}
	}
}

// Without a monitor, no record has a node's opinions.
func TestOldRunInventsNoOpinion(t *testing.T) {
	run := withoutStory(t, oldLibrary)
	text := why(t, run, "node4") + at(t, run, time.Hour, "node1")
	if !strings.Contains(text, "declared failed at 5.0") || strings.Contains(text, "no observer suspected") ||
		strings.Count(text, "not recorded\n") != 3 {
		t.Errorf("want the verdict that the harness saw, and no opinion:\n%s", text)
	}
}
