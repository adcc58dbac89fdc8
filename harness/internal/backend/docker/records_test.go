package docker

import (
	"errors"
	"os"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/internal/recording"
)

// TestRecordsAreFollowed checks that the flight records of all lives grow while the containers run,
// and that they are complete at the end.
func TestRecordsAreFollowed(t *testing.T) {
	b := backend(t)
	b.Follow = true
	spec := harness.ClusterSpec{Parameters: catalog.DefaultParameters(protocol.All()[0]), Nodes: 2, Seed: 1, Dir: t.TempDir()}
	spec.Timing = spec.Timing.Scaled(5)
	c, err := b.Start(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}()
	grows := func(life int) {
		t.Helper()
		first, _ := readRecord(t, spec.RecordFile("node1", life))
		err := live.Poll(t.Context(), "the record to grow", func() (bool, error) {
			events, _ := readRecord(t, spec.RecordFile("node1", life))
			return events > first+10, nil
		})
		if err != nil {
			t.Fatalf("life %d: %v", life, err)
		}
	}
	grows(1)
	if err := c.Restart(t.Context(), "node1"); err != nil {
		t.Fatal(err)
	}
	grows(2)
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	for name, life := range map[string]int{harness.Monitor: 1, harness.Provider: 1, "node1": 2, "node2": 1} {
		if events, end := readRecord(t, spec.RecordFile(name, life)); events == 0 || !end.Proper {
			t.Errorf("%s: %d events, end %+v", name, events, end)
		}
	}
}

// readRecord returns the number of readable events in a record, and how the record ends.
func readRecord(t *testing.T, file string) (events int, end recording.End) {
	t.Helper()
	f, err := os.Open(file)
	if errors.Is(err, os.ErrNotExist) {
		return 0, end
	}
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r, err := recording.NewReader(f)
	if errors.Is(err, recording.ErrNoHeader) {
		return 0, end
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, err := range r.All() {
		if err != nil {
			t.Fatal(err)
		}
		events++
	}
	return events, r.End()
}
