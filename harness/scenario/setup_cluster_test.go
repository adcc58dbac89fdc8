package scenario

import (
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/plan"
	"gossiprpc/harness/sim"
)

func TestTheFolderIsNamedAfterTheClusterThatRan(t *testing.T) {
	o := SeededOptions()
	o.Backend, o.Runs, o.Unrecorded = sim.Backend{}, t.TempDir(), true
	o.Overrides = plan.Layer{Nodes: 5, From: map[string]string{"nodes": "--nodes=5", "protocol": "--protocol=brr"}}
	o.Overrides.Program.Protocol, _ = catalog.ByName("brr")
	out, err := Run(t.Context(), o, "mine.txt", []byte("cluster 4 rr\n"))
	if err != nil || !strings.HasSuffix(out.Folder, "-mine-brr-5") {
		t.Errorf("%v, folder %s; want mine-brr-5", err, out.Folder)
	}
}

func TestOnlyClustersThatAreTooLargeToVoteAreRefused(t *testing.T) {
	for line, refused := range map[string]bool{
		"1025 library": true, "2000 brr monitor=off": true,
		"1024 library": false, "2000 brr+agree": false, "2000 swim monitor=off": false,
	} {
		p := &setup{options: DefaultOptions()}
		p.options.Backend = sim.Backend{}
		err := p.readCluster(strings.Fields(line), "")
		if (err != nil) != refused || refused && !strings.Contains(err.Error(), "at most 1024") {
			t.Errorf("cluster %s: %v, want a refusal: %t", line, err, refused)
		}
	}
}
