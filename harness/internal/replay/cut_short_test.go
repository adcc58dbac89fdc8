package replay_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/replay"
)

// The monitor's record ends before the verdict, as on a full disk. The story is made from what is left.
func TestAnswersSayThatARecordIsCutShort(t *testing.T) {
	for name, cut := range map[string]func(size int64) int64{
		"in a record":   func(size int64) int64 { return size / 3 },
		"in its header": func(int64) int64 { return 20 },
		"empty":         func(int64) int64 { return 0 },
	} {
		run := killed(t, "rr").write()
		if got := why(t, run, "node6"); strings.Contains(got, "cut short") {
			t.Fatalf("about whole records, why has printed\n%s", got)
		}
		record := filepath.Join(run, "records", "monitor-1.rec")
		info, err := os.Stat(record)
		if err == nil {
			err = os.Truncate(record, cut(info.Size()))
		}
		if err != nil {
			t.Fatal(err)
		}
		for range 2 { // without a story, and with one
			for _, got := range []string{why(t, run, "node6"), at(t, run, time.Minute, "node1")} {
				if !strings.Contains(got, "monitor-1.rec is cut short") || strings.Contains(got, "never") {
					t.Errorf("%s: printed\n%s", name, got)
				}
			}
			if err := replay.KeepStory(t.Context(), run); err != nil {
				t.Fatal(err)
			}
		}
	}
}
