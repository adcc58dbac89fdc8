package interop

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/testfile"
)

// otherMatrix is a simulated cluster whose monitor answers with another suspect matrix.
type otherMatrix struct {
	sim.Backend
	err error // nil: the matrix is empty
}

type otherMatrixCluster struct {
	harness.Cluster
	err error
}

func (b *otherMatrix) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	c, err := b.Backend.Start(ctx, s)
	return otherMatrixCluster{c, b.err}, err
}

func (c otherMatrixCluster) SuspectMatrix(context.Context) ([][]int, error) { return nil, c.err }

// The simulator stands in for the Python monitor here.
func TestTheFolderHasTheVerdictOnAPythonMonitor(t *testing.T) {
	for want, backend := range map[harness.Verdict]harness.Backend{
		harness.Pass: &sim.Backend{}, harness.Fail: &otherMatrix{}, harness.Unknown: &otherMatrix{err: errors.New("busy")},
	} {
		o := DefaultOptions()
		o.Runs, o.Start = t.TempDir(), func(Mix) harness.Backend { return backend }
		spec, _ := catalog.ByName("brr")
		report, err := Run(t.Context(), o, mixNamed("nodes"), spec)
		if err != nil || report.Verdict != want {
			t.Fatalf("%s %q, %v; want %s", report.Verdict, report.Reasons, err, want)
		}
		var kept scenario.Outcome
		if err := json.Unmarshal(testfile.Read(t, filepath.Join(report.Folder, "verdict.json")), &kept); err != nil {
			t.Fatal(err)
		}
		if kept.Verdict != want || strings.Join(kept.Reasons, "; ") != strings.Join(report.Reasons, "; ") {
			t.Errorf("verdict.json has %q %q, want %q %q", kept.Verdict, kept.Reasons, want, report.Reasons)
		}
	}
}
