package replay_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/testfile"
	"gossiprpc/internal/viewer"
)

// bare returns a copy of one record of a run, in a folder of its own.
func bare(t *testing.T, run, file string) string {
	t.Helper()
	text := testfile.Text(t, filepath.Join(run, "records", file))
	folder := t.TempDir()
	write(t, folder, file, text)
	return filepath.Join(folder, file)
}

const deathAndReturn = "; await settled; kill node8; await dead node8; restart node8; await alive node8; sleep 5s"

func TestARecordKeepsItsVerdictsUnderOtherRules(t *testing.T) {
	verdict := regexp.MustCompile(`(?m)^\{"t":[\d.]+,"k":"verdict".*$`)
	for cluster, file := range map[string]string{
		"cluster 8 brr": "monitor-1.rec", "cluster 8 brr monitor=off": "node1-1.rec",
		"cluster 8 swim monitor=off": "node1-1.rec", "cluster 8 library": "node1-1.rec",
	} {
		run := folderOf(t, 1, cluster+deathAndReturn)
		today, later := bare(t, run, file), bare(t, otherRules(t, run), file)
		index := regexp.MustCompile(`"node":\d+|"by":\[.*\]`) // each story numbers the nodes as it meets them
		verdicts := func(record string) []string {
			return verdict.FindAllString(index.ReplaceAllString(stream(t, record), ""), -1)
		}
		if got, want := verdicts(later), verdicts(today); len(want) != 2 || !slices.Equal(got, want) {
			t.Errorf("%s: under other rules the verdicts are %q, want %q", cluster, got, want)
		}
		want := field(why(t, today, "node8"), `(node8.*declared failed at .*)`)
		if got := why(t, later, "node8"); want == "" || !strings.Contains(got, want) || !strings.Contains(got, "other rules") {
			t.Errorf("%s: under other rules why prints\n%swithout %q", cluster, got, want)
		}
	}
}

func TestASingleRecordHasTheBoundOfItsCluster(t *testing.T) {
	bound := func(path string) float64 {
		first, _, _ := strings.Cut(stream(t, path), "\n")
		_, e, err := viewer.ReadLine([]byte(first))
		if err != nil {
			t.Fatal(err)
		}
		return e.(viewer.Run).Bound
	}
	for cluster, files := range map[string][]string{
		"cluster 8 brr": {"provider-1.rec"}, "cluster 8 brr monitor=off": {"node1-1.rec", "node8-2.rec"},
	} {
		run := folderOf(t, 1, cluster+deathAndReturn)
		for _, file := range files {
			for _, from := range []string{run, otherRules(t, run)} {
				if got, want := bound(bare(t, from, file)), bound(run); got != want || want == 0 {
					t.Errorf("%s: %s has a worst-case time of %v s, want %v s", cluster, file, got, want)
				}
			}
		}
	}
}
