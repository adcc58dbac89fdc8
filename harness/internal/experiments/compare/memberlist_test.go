package compare

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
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

// besideMemberlist runs the library and memberlist with their defaults, and lets one member of each crash. It returns
// a function that looks up a metric of both.
func besideMemberlist(t *testing.T, nodes int, flags ...string) func(metric string) (ours, theirs float64) {
	t.Helper()
	folder := t.TempDir()
	in := settings.From(append(flags, fmt.Sprint("--nodes=", nodes), "--conditions=crash", "--repeat=1", "--together=1",
		"--calm=30s", // memberlist exchanges its whole state once in this time
		"--figures="+folder, "--runs="+folder))
	var out strings.Builder
	err := Run(t.Context(), &out, in, []string{"library", Memberlist})
	t.Log(&out)
	if err != nil {
		t.Fatal(err)
	}
	text := testfile.Read(t, filepath.Join(folder, fmt.Sprintf("compare-%d-real-conditions-runs.csv", nodes)))
	rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	if err != nil || len(rows) != 3 || rows[1][0] != "library" {
		t.Fatalf("%v, want a run of the library and one of memberlist in\n%s", err, text)
	}
	return func(metric string) (ours, theirs float64) {
		column := slices.Index(rows[0], metric)
		ours, errOurs := strconv.ParseFloat(rows[1][column], 64)
		theirs, errTheirs := strconv.ParseFloat(rows[2][column], 64)
		if errOurs != nil || errTheirs != nil {
			t.Fatalf("a run has no %s in\n%s", metric, text)
		}
		return ours, theirs
	}
}

func TestTheLibraryDetectsACrashBeforeMemberlist(t *testing.T) {
	needs.Minutes(t)
	needs.Processes(t)
	metric := besideMemberlist(t, 32, "--backend=local")
	if ours, theirs := metric("verdict_s"); ours > theirs {
		t.Errorf("the library detects a crash after %v s, later than memberlist's %v s", ours, theirs)
	}
	if ours, _ := metric("false_verdicts"); ours > 0 {
		t.Errorf("the library has declared running members failed %v times", ours)
	}
}

// Only containers count the bytes of both. The cluster is smaller, because 32 containers can overload two cores.
func TestTheLibrarySendsUnderFiveTimesMemberlistsBytes(t *testing.T) {
	needs.Minutes(t)
	needs.Containers(t)
	image := cmp.Or(os.Getenv(needs.Image), "gossip")
	needs.Present(t, "Docker with the image", (&docker.Backend{Image: image}).Available(t.Context()))
	commands.Containers = containers.Engine{}
	t.Cleanup(func() { commands.Containers = nil })
	metric := besideMemberlist(t, 16, "--backend=docker", "--image="+image, "--prefix=gossip-memberlist-")
	if ours, theirs := metric("wire_bytes_per_node_s"); ours >= 5*theirs {
		t.Errorf("a member of the library sends %v bytes a second, want less than five times memberlist's %v", ours, theirs)
	}
}
