package scenario_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// noting is a simulated cluster that notes the share that each link loses.
type noting struct {
	sim.Backend
	harness.Cutting
	shares map[string]float64
}

func (n *noting) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	c, err := n.Backend.Start(ctx, s)
	n.Cutting, _ = c.(harness.Cutting)
	return n, err
}

func (n *noting) Drop(ctx context.Context, share float64, links ...harness.Link) error {
	for _, l := range links {
		n.shares[strings.NewReplacer("node", "", "onitor", "", "rovider", "").Replace(l.From+l.To)] = share
	}
	maps.DeleteFunc(n.shares, func(_ string, share float64) bool { return share == 0 })
	return n.Cutting.Drop(ctx, share, links...)
}

func TestWordsChooseTheirLinks(t *testing.T) {
	for lines, want := range map[string]string{
		"cut node1,node3 node2..node3":                         "12:1 13:1 32:1",
		"cut node1..node2 Others":                              "13:1 23:1",
		"cut others others; mend others node1":                 "12:1 13:1 23:1 32:1",
		"loss 80% from node3":                                  "31:0.8 32:0.8 3m:0.8 3p:0.8",
		"loss 0.5 TO node3; mend node1,monitor node3":          "23:0.5 p3:0.5",
		"cut node3 node1; loss 5% from node3; mend from node3": "31:1",
	} {
		b := &noting{shares: map[string]float64{}}
		o := scenario.SeededOptions()
		o.Runs, o.Backend, o.Unrecorded = t.TempDir(), b, true
		out, err := scenario.Run(t.Context(), o, "links.txt", []byte("cluster 3 rr\n"+strings.ReplaceAll(lines, "; ", "\n")))
		var got []string
		for _, l := range slices.Sorted(maps.Keys(b.shares)) {
			got = append(got, fmt.Sprint(l, ":", b.shares[l]))
		}
		if err != nil || out.Verdict != harness.Ran || strings.Join(got, " ") != want {
			t.Errorf("%s: %v %v, links %v, want %s", lines, out.Reasons, err, got, want)
		}
	}
}
