package compare

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/containers"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// TestTheLibraryKeepsUpWithMemberlist runs 32 members of each with their defaults. It needs containers, because only
// they count the bytes of both.
func TestTheLibraryKeepsUpWithMemberlist(t *testing.T) {
	needs.Minutes(t)
	needs.Containers(t)
	image := cmp.Or(os.Getenv(needs.Image), "gossip")
	needs.Present(t, "Docker with the image", (&docker.Backend{Image: image}).Available(t.Context()))
	commands.Containers = containers.Engine{}
	t.Cleanup(func() { commands.Containers = nil })

	folder := t.TempDir()
	in := settings.From([]string{
		"--backend=docker", "--image=" + image, "--prefix=gossip-memberlist-", "--figures=" + folder, "--runs=" + folder,
		"--nodes=32", "--conditions=crash", "--repeat=1",
		"--calm=30s", // memberlist exchanges its whole state once in this time
	})
	var out strings.Builder
	err := Run(t.Context(), &out, in, []string{"library", Memberlist})
	t.Log(&out)
	if err != nil {
		t.Fatal(err)
	}

	text := testfile.Read(t, filepath.Join(folder, "compare-32-real-conditions-runs.csv"))
	rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	if err != nil || len(rows) != 3 || rows[1][0] != "library" {
		t.Fatalf("%v, want a run of the library and one of memberlist in\n%s", err, text)
	}
	metric := func(name string) (ours, theirs float64) {
		column := slices.Index(rows[0], name)
		ours, errOurs := strconv.ParseFloat(rows[1][column], 64)
		theirs, errTheirs := strconv.ParseFloat(rows[2][column], 64)
		if errOurs != nil || errTheirs != nil {
			t.Fatalf("a run has no %s in\n%s", name, text)
		}
		return ours, theirs
	}
	if ours, theirs := metric("verdict_s"); ours > theirs {
		t.Errorf("the library detects a crash after %v s, later than memberlist's %v s", ours, theirs)
	}
	if ours, _ := metric("false_verdicts"); ours > 0 {
		t.Errorf("the library has declared running members failed %v times", ours)
	}
	if ours, theirs := metric("wire_bytes_per_node_s"); ours >= 5*theirs {
		t.Errorf("a member of the library sends %v bytes a second, want less than five times memberlist's %v", ours, theirs)
	}
}
