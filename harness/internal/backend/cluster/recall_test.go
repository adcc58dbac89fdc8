package cluster

import (
	"fmt"
	"path/filepath"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/internal/testfile"
)

// TestDeclared checks that each verdict of a node and of a member is returned once, even if it was taken back.
func TestDeclared(t *testing.T) {
	dir := t.TempDir()
	c := &Cluster{spec: harness.ClusterSpec{Dir: dir}, named: map[string]*process{}}
	for kind, name := range map[Kind]string{Ours: "node1", Member: "node2"} {
		role := Role{Name: name, Kind: kind, Node: len(c.named) + 1}
		c.named[name] = &process{Role: role, Place: &place.Here{Folder: dir}}
	}
	for name, f := range map[string]struct{ file, line string }{
		"node1": {"node1.out", "verdict: %s\n"},
		"node2": {"node2.log", "time=2026-12-22T10:00:02Z level=INFO msg=verdict kind=any text=%q\n"},
	} {
		var text []byte
		for _, step := range []struct {
			said []string
			want string
		}{
			{[]string{"b:1 is suspected", "b:1 has failed, suspected by c:1", "b:1 has returned"}, "[b:1]"},
			{nil, "[]"},
			{[]string{"c:1 has failed", "b:1 has failed"}, "[c:1 b:1]"},
		} {
			for _, said := range step.said {
				text = fmt.Appendf(text, f.line, said)
			}
			testfile.Write(t, filepath.Join(dir, f.file), text)
			if got, err := c.Declared(t.Context(), name); err != nil || fmt.Sprint(got) != step.want {
				t.Errorf("%s after %q: %v, %v, want %s", name, step.said, got, err, step.want)
			}
		}
	}
}
