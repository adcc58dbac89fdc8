package tasks

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// listening returns how many of the addresses in an output accept connections.
func listening(out string) (count int) {
	_, kept, _ := strings.Cut(out, "The script has ended")
	for _, address := range regexp.MustCompile(`(127\.0\.0\.1|localhost):\d+`).FindAllString(kept, -1) {
		if conn, err := net.Dial("tcp", address); err == nil && conn.Close() == nil {
			count++
		}
	}
	return count
}

func TestKeepCluster(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	for code, last := range []string{"await alive node2", "expect dead node2"} {
		file := filepath.Join(t.TempDir(), "mine.txt")
		if err := os.WriteFile(file, []byte("cluster 2 rr\n"+last+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		out, before := &stopping{after: "until you press Ctrl-C"}, 0
		out.stop = func() {
			before = listening(out.String())
			interrupt()
		}
		err := Ended(ctx, Script(ctx, out, []string{"BACKEND=local", "KEEP_CLUSTER=on", "RUNS=" + t.TempDir()}, file))
		if (err == nil) != (code == 0) || err != nil && ExitStatus(err) != code {
			t.Errorf("%s: %v, want exit code %d\n%s", last, err, code, out)
		}
		if after := listening(out.String()); before != 5 || after != 0 {
			t.Errorf("%d listen before Ctrl-C and %d after it, want the web UI and four processes, then none\n%s",
				before, after, out)
		}
	}
}
