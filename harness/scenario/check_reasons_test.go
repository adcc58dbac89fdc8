package scenario

import (
	"fmt"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

func TestTheReasonNamesADelayThatCallsCannotWaitFor(t *testing.T) {
	for _, c := range []struct{ cluster, delay, want string }{
		{"rr", "1s", "calls between nodes time out after 3s, and calls to the monitor after 3.333s"},
		{"rr", "800ms", "calls between nodes time out after 3s;"},
		{"rr gossip=6s", "1s", "but calls to the monitor time out after 3.333s;"},
		{"rr", "700ms", ""},
		{"rr gossip=6s fail=20s", "1s", ""},
	} {
		delay, err := sim.ParseDelay(c.delay)
		if err != nil {
			t.Fatal(err)
		}
		out, _ := runSettled(t, nil, "cluster 3 "+c.cluster+"\nsleep 20s\nexpect results 1\n", func(o *Options) {
			o.Backend = sim.Backend{Configure: func(c *sim.Config) { c.Peers.Delay, c.Servers.Delay = delay, delay }}
		})
		if got := fmt.Sprint(out.Reasons); !strings.Contains(got, c.want) || strings.Contains(got, "delay") != (c.want != "") {
			t.Errorf("%s with a delay of %s: %q, want %q", c.cluster, c.delay, got, c.want)
		}
	}
}

func TestANodeThatLeavesHasNotFailed(t *testing.T) {
	for _, detector := range []string{"library", "swim", "brr"} {
		script := "cluster 5 " + detector + " monitor=off\nawait joined\nsleep 10s\nleave node3\nawait dead node3\nsleep 1m\n"
		out, said := runSettled(t, nil, script, func(o *Options) { o.Backend, o.Seed, o.Explain = sim.Backend{}, 1, true })
		said += out.Awaited[0].Expected()
		if !strings.Contains(said, "node3 has left") || strings.Contains(said, "failed") || strings.Contains(said, "suspect") {
			t.Errorf("%s:\n%s", detector, said)
		}
		if out.Verdict != harness.Pass {
			t.Errorf("%s: %s %q", detector, out.Verdict, out.Reasons)
		}
	}
}
