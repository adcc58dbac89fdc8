package replay_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/recording"
)

var newEdition = flag.Bool("new-edition", false, "store the sample runs of recording.Edition, if it has none yet")

// TestEdition notices a change that would make users' stored runs look damaged. Printed text counts too, so the sample
// runs type the commands of the monitor's menu.
func TestEdition(t *testing.T) {
	const (
		withMonitor = "; await joined; menu help; menu status; menu 2; menu cancel; kill node4; menu 1; " +
			"sleep fail+gossip; menu status; await results; menu status; restart node4; menu 3; await results; " +
			"kill node3 node4; menu 2; await results; menu collect; menu forget node4; restart monitor; sleep 2s"
		alone = " monitor=off; await joined; kill node4; await dead node4; restart node4; await alive node4; " +
			"pause node3; await dead node3; resume node3; await alive node3; leave node2; sleep 2s"
	)
	for name, script := range map[string]string{
		"random": withMonitor, "rr": withMonitor, "brr": withMonitor, "scrr": withMonitor,
		"brr+agree": alone, "swim": alone, "library": alone,
	} {
		folder := filepath.Join("testdata", "edition", name, fmt.Sprint(recording.Edition))
		if _, err := os.Stat(folder); err != nil && *newEdition {
			storeRecords(t, folder, "cluster 4 "+name+script)
		}
		if _, err := replay.Folder(t.Context(), t.Output(), folder); err != nil {
			t.Fatalf("%s: %v\nIf you have changed what a process does or prints, raise Edition in "+
				"internal/recording/header.go. Then run:\n\tgo test ./harness/internal/replay -run TestEdition -new-edition",
				folder, err)
		}
	}
}

// storeRecords simulates a script, and stores its records in place of those of the previous edition.
func storeRecords(t *testing.T, folder, script string) {
	t.Helper()
	o := simtest.Options(t, 1)
	out, err := scenario.Run(t.Context(), o, "sample.txt", []byte(strings.ReplaceAll(script, "; ", "\n")))
	if err != nil || out.Verdict != harness.Pass {
		t.Fatalf("%s: %s %v, %v", script, out.Verdict, out.Reasons, err)
	}
	if err := os.RemoveAll(filepath.Dir(folder)); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(filepath.Join(folder, "records"), os.DirFS(filepath.Join(out.Folder, "records"))); err != nil {
		t.Fatal(err)
	}
}
