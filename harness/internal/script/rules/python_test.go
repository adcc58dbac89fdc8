package rules

import (
	"slices"
	"testing"

	"gossiprpc/internal/gossip"
)

// fromPython returns a step in which a message from b, a Python node, has its own heartbeat.
func fromPython(s float64, generation, heartbeat int32) Step {
	own := gossip.DigestEntry{Address: "b", Generation: generation, Heartbeat: heartbeat}
	return Step{At: at(s), From: "b", Message: gossip.Gossip{Digest: gossip.Digest{own}}}
}

// afterPythonsDeath checks the steps of the node a after it has begun to suspect b, whose last heartbeat was 60.
func afterPythonsDeath(protocol string, steps ...Step) *Checker {
	c, first := New(protocol, nil), fromPython(0, 3600, 60)
	first.Connects, first.List = true, list{"a", "b"}
	live(c, append([]Step{first, tick(10).and(suspects("b"))}, steps...)...)
	return c
}

func TestPythonRestart(t *testing.T) {
	back := fromPython(20, 3600, 1).and(clears("b"))
	syn := func(s float64) Step { return sends(tick(s), "b", gossip.Syn{}) }
	want(t, pythonRestart, "", afterPythonsDeath("rr", syn(19), back, tick(21, "b"), tick(28.5), syn(29.5)))
	want(t, pythonRestart, "a still suspected the restarted b", afterPythonsDeath("rr", fromPython(20, 3600, 1)))
	want(t, pythonRestart, "a still suspected the restarted b", afterPythonsDeath("rr", fromPython(20, 0, 99))) // midnight
	want(t, pythonRestart, "a called the suspected b without a SYN", afterPythonsDeath("random", tick(19, "b")))
	want(t, pythonRestart, "sent the restarted b no SYN", afterPythonsDeath("brr", back, tick(29.5, "b")))
	want(t, pythonRestart, "", afterPythonsDeath("random", back, tick(29.5)))
	want(t, pythonRestart, "", afterPythonsDeath("rr", back, tick(21, "b"), ends(21.01, "b", false), tick(29.5)))
	want(t, pythonRestart, "", afterPythonsDeath("rr", back, fromPython(20.1, 3600, 61), tick(29.5))) // it has caught up
}

func TestARunWithoutAPythonRestartDoesNotListTheRule(t *testing.T) {
	for name, c := range map[string]*Checker{
		"Go nodes":             joined("rr", list{"b"}, message(20, "b"), message(1, "b")),
		"a paused Python node": afterPythonsDeath("rr", fromPython(20, 3600, 61).and(clears("b"))),
		"an overtaken message": afterPythonsDeath("rr", fromPython(20, 3600, 59).and(clears("b"))),
	} {
		if slices.ContainsFunc(c.Results(), func(r Result) bool { return r.Rule == pythonRestart.name }) {
			t.Errorf("%s: %+v", name, c.Results())
		}
	}
}
