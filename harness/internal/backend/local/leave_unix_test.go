//go:build unix

package local

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

// rollingRestart lets each node but node5 leave: with a wait, without one, during a pause, and when it has left before.
const rollingRestart = `
await joined
leave node1
await dead node1
restart node1
await joined

leave node2
restart node2
await joined

pause node3
leave node3
resume node3
await dead node3
leave node3 node4
await dead node4
restart node3 node4
await joined
expect alive node1..node5

kill node1
await dead node1
`

var verdictKind = regexp.MustCompile(`verdict: \S+ has (left|failed)`)

// TestLeave checks that a node which stays sees each SIGTERM as a departure, and only the crash as a failure.
func TestLeave(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	for _, detector := range []string{"swim monitor=off", "brr monitor=off", "library"} {
		t.Run(detector, func(t *testing.T) {
			t.Parallel()
			var progress bytes.Buffer
			o := options(t, &Backend{})
			o.Speed, o.Progress = 3, scenario.NewPrinter(&progress)
			out, err := scenario.Run(t.Context(), o, "leave.txt", []byte("cluster 5 "+detector+rollingRestart))
			if err != nil || out.Verdict != harness.Pass {
				t.Fatalf("%s: %v, %v\n%s", out.Verdict, out.Reasons, err, &progress)
			}
			printed, err := os.ReadFile(filepath.Join(out.Folder, "node5.out"))
			var kinds []string
			for _, verdict := range verdictKind.FindAllStringSubmatch(string(printed), -1) {
				kinds = append(kinds, verdict[1])
			}
			if want := "left left left left failed"; strings.Join(kinds, " ") != want {
				t.Errorf("node5 has the verdicts %q, %v, want %s\n%s", kinds, err, want, printed)
			}
		})
	}
}
