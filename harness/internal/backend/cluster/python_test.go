package cluster

import (
	"strings"
	"testing"
)

func TestFatalException(t *testing.T) {
	const (
		frames  = "Traceback (most recent call last):\n  File \"node.py\", line 7, in run\n    round()\n"
		thread  = "Exception in thread Thread-2:\n" + frames
		handler = "Exception occurred during processing of request from ('10.0.0.2', 4711)\n" + frames + "OSError\n"
		chained = "\nDuring handling of the above exception, another exception occurred:\n\n" + frames
	)
	for _, c := range []struct{ log, want string }{
		{"", ""},
		{handler, ""},
		{thread + "IndexErr", ""}, // still being written
		{thread + "IndexError: empty list\n", "IndexError: empty list"},
		{handler + thread + "IndexError\nnode3 not reached\n" + handler, "IndexError"},
		{thread + "KeyError: 1\n" + chained + "ValueError: 2\n\n", "ValueError: 2"},
	} {
		for _, log := range []string{c.log, strings.ReplaceAll(c.log, "\n", "\r\n")} {
			if got := fatalException(log); got != c.want {
				t.Errorf("%q, want %q in\n%s", got, c.want, log)
			}
		}
	}
}

func TestConnectIsTypedOnceTheSeedHasStarted(t *testing.T) {
	c, _ := members(t, 2)
	c.all, c.spec.Nodes = c.nodes, 2
	var typed strings.Builder
	c.nodes[0].toType, c.nodes[0].last.In = "connect", &typed
	for starts, want := range []string{"", "connect\n", "connect\n"} {
		c.nodes[1].lives = starts
		if err := c.typeLines(); err != nil || typed.String() != want {
			t.Errorf("after %d starts of the seed: %q, %v, want %q", starts, typed.String(), err, want)
		}
	}
}
