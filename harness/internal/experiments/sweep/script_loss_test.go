package sweep

import (
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// TestTheDescriptionFollowsTheScript has scripts that replace a setting, or add to it.
func TestTheDescriptionFollowsTheScript(t *testing.T) {
	needs.Seconds(t)
	const servers = "[monitor] network servers lose "
	for _, c := range []struct{ lines, flags, vary, want, not, lost string }{
		{"loss 20%", "", "", "message loss 20 %", "note:", "between nodes"},
		{"loss 20%", "LOSS=5%", "", "message loss 20 %|note: LOSS=5%", "loss 5 %", "between nodes"},
		{"loss 0", "LOSS=30%", "", "note: LOSS=30%", "essage loss", "none"},
		{"sleep 1s\nloss 20%\nsleep 1s\nheal", "--loss=5%", "", "message loss 5 % then 20 % then 5 %", "note:", "between nodes"},
		{"network peers lose 0.1\nnetwork servers lose 20%", "", "", "loss 10 %|monitor's links 20 %", "note:", "all"},
		{"loss $SHARE", "", "share=0,0.1", "With share 0.1: message loss 10 %", "note:", "none"},
		{"loss $LOSS from node2", "", "loss=50%", `"loss 50% from node2"`, "message loss 50", "from or to some processes"},
		{"network peers delay 100% 500ms", "", "", `"network peers delay 100% 500ms"`, "note:", "none"},
		{"distance node1 node2 1s", "", "", `"distance node1 node2 1s"`, "note:", "none"},
		{"unplug node2", "", "", "death by power loss", "monitor, simulated", "none"},
		{"kill node1\nunplug node2", "", "", "death by crash and by power loss", "note:", "none"},
		// Only the deaths of nodes count.
		{"kill node1", "--death=power", "", "death by power loss", "note:", "none"},
		{"pause node1", "--death=power", "", "", "death by", "none"},
		{"interrupt node1", "--death=power", "", "", "death by", "none"},
		{"kill monitor\nunplug node2", "", "", "death by power loss", "crash", "none"},
		{"unplug provider\nkill node2", "", "", "", "death by", "none"},
		{"machines 4\nkill machine 2", "", "", "death by power loss", "crash", "none"},
		{"machines 4\nkill machine2 node1", "", "", "death by crash and by power loss", "note:", "none"},
		// The setting applies to the servers too.
		{"kill monitor", "--death=power", "", "A killed monitor or provider loses power", "death by", "none"},
		{"kill provider node1", "--death=power", "", "provider loses power|death by power loss", "note:", "none"},
		{"kill monitor", "", "death=power,crash", "", "loses power", "none"},
		{"kill monitor", "", "", "", "loses power", "none"},
		{"interrupt monitor\nkill node1", "--death=power", "", "", "loses power", "none"},
		// A loss needs links, and some time.
		{servers + "20%", "--monitor=off", "", "", "links", "none"},
		{servers + "20%", "", "monitor=off,on", "on: verdicts by the monitor, loss on the", "note:", "none"},
		{"loss $LOSS\n" + servers + "$LOSS", "", "loss=9% monitor=on,off", "all links", "links 9 %", "all"},
		{"sleep 1s\nloss 20%\nloss 10%", "", "", "message loss 0 % then 10 %", "20 %", "between nodes"},
		{"sleep 1s\nloss 20%\nheal", "", "", "", "essage loss", "none"},
		{"expect rules\nrepeat 2 loss 20% ; sleep 1s", "", "", "message loss 20 %", "then", "between nodes"},
	} {
		out, err := run(t, "cluster 4 brr\n"+c.lines+"\nsleep 1s\n", "--repeat=1 "+c.flags, strings.Fields(c.vary)...)
		text := strings.Join(strings.Fields(out), " ")
		for want := range strings.SplitSeq(c.want, "|") {
			if err != nil || !strings.Contains(text, want) || strings.Contains(text, c.not) {
				t.Errorf("%q: %v, want %q and not %q in\n%s", c.lines, err, want, c.not, out)
			}
		}
		if got := column(t, "measure-mine.csv", "lost_messages")[0]; got != c.lost {
			t.Errorf("%q: lost messages %q, want %q", c.lines, got, c.lost)
		}
	}
}

// TestALowerBoundDoesNotBlameTheRun has faults that end before they are detected, in runs that go on.
func TestALowerBoundDoesNotBlameTheRun(t *testing.T) {
	for _, fault := range []string{"pause node4|resume node4", "partition node4|heal", "kill node4|restart node4"} {
		script := "cluster 4 brr\nawait joined\n" + strings.Replace(fault, "|", "\nsleep 2s\n", 1) + "\nsleep 30s\n"
		out, err := run(t, script, "--repeat=1")
		if text := strings.Join(strings.Fields(out), " "); err != nil ||
			!strings.Contains(text, "no mean, because the fault or the run ended") {
			t.Errorf("%s: %v\n%s", fault, err, out)
		}
	}
}
