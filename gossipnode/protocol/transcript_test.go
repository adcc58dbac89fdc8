package protocol_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
)

// TestTranscripts runs the clusters of testdata. The transcripts in byhand were worked out before
// the code was run. Never regenerate them from its output.
func TestTranscripts(t *testing.T) {
	for _, folder := range []string{"testdata/byhand", "testdata/recorded"} {
		datadriven.Walk(t, folder, func(t *testing.T, path string) {
			p := &player{}
			datadriven.RunTest(t, path, p.play)
		})
	}
}

// player keeps the cluster between the commands of one transcript:
//
//	cluster protocol=NAME n=N [trace]   starts N nodes and lets them join
//	kill NODE offset=K [silent]         kills a node at t = 0, just before a round of that offset
//	start NODE                          starts a node now
//	run DURATION [trace]                prints changed opinions; with trace all messages too
//	suspects                            prints the nodes that each node suspects
type player struct {
	w    *nodetest.Network
	zero time.Time
	out  []string
}

func (p *player) play(t *testing.T, d *datadriven.TestData) string {
	p.out = nil
	trace := d.HasArg("trace")
	if p.w != nil {
		p.w.Trace = p.tracer(trace)
	}
	switch d.Cmd {
	case "cluster":
		var name string
		var n int
		d.ScanArgs(t, "protocol", &name)
		d.ScanArgs(t, "n", &n)
		p.w = nodetest.NewNetwork(t, name, protocol.DefaultTiming())
		p.zero = p.w.Now
		p.w.Trace = p.tracer(trace)
		p.w.Cluster(n)
		p.w.Run(20 * time.Second)
		p.w.Trace = nil
		p.w.Run(160 * time.Second)
		for _, node := range p.w.Names() {
			if got := len(p.w.Nodes[node].Node.Digest()); got != n {
				t.Fatalf("%s knows %d of %d nodes", node, got, n)
			}
		}
		return p.text() + "joined\n"
	case "kill":
		var offset int
		d.ScanArgs(t, "offset", &offset)
		untilOffset(p.w, offset)
		p.zero = p.w.Now.Add(time.Nanosecond)
		if victim := d.CmdArgs[0].Key; d.HasArg("silent") {
			p.w.Silence(victim)
		} else {
			p.w.Kill(victim)
		}
	case "start":
		p.w.Start(d.CmdArgs[0].Key)
	case "run":
		length, err := time.ParseDuration(d.CmdArgs[0].Key)
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		p.w.Run(length)
	case "suspects":
		for _, node := range p.w.Names() {
			if p.w.Nodes[node].Up {
				p.out = append(p.out, fmt.Sprintf("%s: %s", node, strings.Join(p.w.Suspects(node), " ")))
			}
		}
	default:
		d.Fatalf(t, "unknown command %q", d.Cmd)
	}
	return p.text()
}

func (p *player) tracer(all bool) func(time.Time, string, string) {
	return func(at time.Time, node, what string) {
		if all || strings.HasPrefix(what, "suspects") || strings.HasPrefix(what, "trusts") || strings.HasPrefix(what, "steps") {
			p.out = append(p.out, fmt.Sprintf("%+7.3f %s %s", at.Sub(p.zero).Seconds(), node, what))
		}
	}
}

// text sorts the lines of the same instant, because the nodes step in no particular order.
func (p *player) text() string {
	slices.SortStableFunc(p.out, func(a, b string) int {
		if a[:7] == b[:7] {
			return strings.Compare(a, b)
		}
		return 0
	})
	if len(p.out) == 0 {
		return ""
	}
	return strings.Join(p.out, "\n") + "\n"
}

// untilOffset lets time pass until just before a round of the given offset. Random gossip has no
// offsets, so any round will do.
func untilOffset(w *nodetest.Network, offset int) {
	period := int64(1)
	if w.Spec.Offset != nil {
		period = int64(w.Spec.Period(len(w.Nodes)))
	}
	w.UntilRound(int64(offset-1)%period, period)
}
