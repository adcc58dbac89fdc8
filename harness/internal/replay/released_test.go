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
	"gossiprpc/internal/testfile"
)

// Version 8d4defb has made these runs. Its case 3 ended at the first heartbeat.
const (
	oldRevival = "8d4defb/revive-brr-4"
	oldLibrary = "8d4defb/single-library-4"
)

// releasedRuns returns the stored runs of past releases. A run's parent folder is named after the commit that has made
// the run, and has printed its answers.txt.
func releasedRuns(t *testing.T) (runs []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(testfile.Unzip(t, "testdata/*.zip"), "*", "*", "answers.txt"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no stored runs: %v", err)
	}
	for _, file := range files {
		runs = append(runs, filepath.ToSlash(filepath.Dir(file)))
	}
	return runs
}

func TestReplayBlamesTheRulesOfAnEarlierRelease(t *testing.T) {
	earlier := regexp.MustCompile(`an earlier release .* from event \d+ of \S+\.rec on`)
	for run, want := range map[string]bool{storedRun(t, oldRevival): true, otherRules(t, simulated(t)): false} {
		_, err := replay.Folder(t.Context(), t.Output(), run)
		if !errors.Is(err, replay.ErrDiffers) || earlier.MatchString(err.Error()) != want {
			t.Errorf("%s: %v; want an earlier release named: %t", run, err, want)
		}
	}
	for _, run := range releasedRuns(t) {
		if _, err := replay.Folder(t.Context(), t.Output(), run); err != nil && !earlier.MatchString(err.Error()) {
			t.Errorf("%s: %v; want equal effects, or an earlier release named", run, err)
		}
	}
}

func TestReplayPromisesOldVerdictsOnlyForAWholeRun(t *testing.T) {
	whole, bare := storedRun(t, oldRevival), t.TempDir()
	if err := os.CopyFS(filepath.Join(bare, "records"), os.DirFS(filepath.Join(whole, "records"))); err != nil {
		t.Fatal(err)
	}
	for run, want := range map[string]string{whole: "what happened then", bare: "that release or the run's folder"} {
		if _, err := replay.Folder(t.Context(), t.Output(), run); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: %v, want %q", run, err, want)
		}
	}
}

func TestReplayReportsThatItCannotPrintADifference(t *testing.T) {
	reader, out := io.Pipe()
	full := errors.New("disk full")
	reader.CloseWithError(full)
	if _, err := replay.Folder(t.Context(), out, storedRun(t, oldRevival)); !errors.Is(err, full) {
		t.Errorf("got %v, want the write error", err)
	}
}

// answers returns why node4 was declared failed, and what node1 knew at the end of a run.
func answers(t *testing.T, run string) string {
	t.Helper()
	last := regexp.MustCompile(`^the record ends at .*\n\n`).ReplaceAllString(at(t, run, time.Hour, "node1"), "")
	return why(t, run, "node4") + last
}

func TestOldRunsGiveTheirOwnAnswers(t *testing.T) {
	for _, run := range releasedRuns(t) {
		want := testfile.Read(t, filepath.Join(run, "answers.txt"))
		then, now := string(want), answers(t, run)
		if strings.Contains(filepath.Base(run), "library") {
			then, now = unpadded(withoutNews(then)), unpadded(now)
		}
		if regexp.MustCompile(`(8d4defb|c49b6ac7|34d6956f|7d4e8de9)/single-library`).MatchString(run) {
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

// Real processes of 1.2.0 have written these files with --record, one for each detector that gives verdicts.
func TestBareRecordsOfARunningNodeKeepTheirVerdicts(t *testing.T) {
	records := storedRun(t, "73b21a4a/bare")
	for detector, want := range map[string]string{
		"library": "127.0.0.1:15013 5.477", "agree": "127.0.0.1:15023 5.093", "swim": "127.0.0.1:15033 4.223",
		"all-to-all": "127.0.0.1:15043 4.661", "classic": "127.0.0.1:15053 4.728",
	} {
		node, when, _ := strings.Cut(want, " ")
		got := why(t, filepath.Join(records, detector+".rec"), node)
		if !strings.Contains(got, "declared failed at "+when+" s") {
			t.Errorf("%s: want the verdict at %s s:\n%s", detector, when, got)
		}
	}
}

// Records of 1.1.9 and earlier have no verdicts, and today's rules cannot compute them.
func TestABareRecordWithoutVerdictsOpensAndSaysSo(t *testing.T) {
	for _, run := range []string{"76dfd2a7/single-library-4", "523d8171/single-library-4", "523d8171/vote-brr-4"} {
		record := bare(t, storedRun(t, run), "node1-1.rec")
		if _, err := replay.Folder(t.Context(), io.Discard, record); err == nil ||
			!strings.Contains(err.Error(), "its verdicts need that release") {
			t.Errorf("%s: %v, want that the verdicts need their release", run, err)
		}
		if events := stream(t, record); !strings.Contains(events, `"k":"send"`) || strings.Contains(events, `"k":"verdict"`) {
			t.Errorf("%s: want the calls, and no invented verdict:\n%.2000s", run, events)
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
	whole := storedRun(t, oldRevival)
	result := testfile.Read(t, filepath.Join(whole, "results.jsonl"))
	for _, run := range []string{whole, withoutStory(t, whole)} {
		if !strings.Contains(stream(t, run), strings.TrimSpace(string(result))) {
			t.Errorf("the stream of %s lacks the result %s", run, result)
		}
	}
}

// Without a monitor, no record has a node's opinions.
func TestOldRunInventsNoOpinion(t *testing.T) {
	run := withoutStory(t, storedRun(t, oldLibrary))
	text := why(t, run, "node4") + at(t, run, time.Hour, "node1")
	if !strings.Contains(text, "declared failed at 5.0") || strings.Contains(text, "no observer suspected") ||
		strings.Count(text, "not recorded\n") != 3 {
		t.Errorf("want the verdict that the harness saw, and no opinion:\n%s", text)
	}
}
