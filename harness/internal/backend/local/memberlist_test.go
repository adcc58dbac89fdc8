package local

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

// TestMemberlist tries a death, a partition, a cut of one link and a pause with members of memberlist.
func TestMemberlist(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs a Unix shell and signals")
	}
	needs.Seconds(t)
	needs.Processes(t)
	o := scenario.DefaultOptions()
	o.Backend, o.Protocol, o.Nodes, o.Runs = Memberlist{}, "swim", 4, t.TempDir()
	out, err := scenario.Run(t.Context(), o, "memberlist.txt", []byte(`
cluster $NODES $PROTOCOL
await joined
kill node4
await dead node4
expect alive others
restart node4
await alive node4
await joined

cut node2 node3
partition node1
await dead node1
expect alive others
heal
await alive node1
await joined

pause node2
await dead node2
resume node2
await alive node2
add
await joined
expect alive node1..node5
`))
	if err != nil || out.Verdict != harness.Pass {
		log, _ := os.ReadFile(filepath.Join(out.Folder, "log.txt"))
		t.Errorf("%s: %v, %v\n%s", out.Verdict, out.Reasons, err, log)
	}
}

// TestMemberlistCannot checks that nothing starts if a script wants what memberlist has not.
func TestMemberlistCannot(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	for want, change := range map[string]func(*harness.ClusterSpec){
		"rr: memberlist runs SWIM only": func(s *harness.ClusterSpec) { s.Protocol, _ = catalog.ByName("rr") },
		"no certificates":               func(s *harness.ClusterSpec) { s.TLS = true },
	} {
		swim, _ := catalog.ByName("swim")
		s := harness.ClusterSpec{Parameters: catalog.DefaultParameters(swim), Nodes: 2, Dir: t.TempDir()}
		change(&s)
		if _, err := (Memberlist{}).Start(t.Context(), s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}
