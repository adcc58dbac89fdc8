package door_test

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door"
	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

// unruly breaks the rule that its parameter chooses. Otherwise it sends to its first peer once a second.
type unruly struct {
	door.Node
	peers []door.Address
	next  time.Time
}

func (d *unruly) Deadline() time.Time { return d.next }

func (d *unruly) Step(now time.Time, e door.Event) []door.Effect {
	if m, ok := e.(door.Members); ok {
		d.peers = m.Peers
	}
	_, tick := e.(door.Tick)
	rule := d.Int("rule")
	if tick && rule != 1 {
		d.next = now.Add(time.Second)
	}
	switch {
	case len(d.peers) == 0 || rule == 1:
		return nil
	case rule == 2:
		panic("out of ideas")
	case rule == 3:
		return []door.Effect{door.Send{To: d.peers[0]}, door.Send{To: d.peers[0]}}
	case rule == 4:
		return []door.Effect{door.Send{To: d.peers[0], Body: make([]byte, door.MaxBody+1)}}
	case rule == 5:
		return []door.Effect{door.Declare{Peer: d.Self}}
	case rule == 6:
		return []door.Effect{nil}
	case rule == 7:
		return []door.Effect{door.Note{Peer: d.Self}}
	case tick:
		return []door.Effect{door.Send{To: d.peers[0]}}
	}
	return nil
}

var unrulyKind = door.Kind{
	Name: "unruly", Parameters: map[string]any{"rule": 0},
	New: func(n door.Node) door.Detector { return &unruly{Node: n, next: n.Started} },
}

var addUnruly = sync.OnceValue(func() error { return catalog.Add(unrulyKind) })

func unrulyWorld(t *testing.T, rule, nodes int) *sim.World {
	t.Helper()
	if err := addUnruly(); err != nil {
		t.Fatal(err)
	}
	spec, err := catalog.Parse(fmt.Sprint("Unruly:rule=", rule))
	if err != nil {
		t.Fatal(err)
	}
	c := sim.DefaultConfig(spec)
	c.Nodes, c.Seed, c.Judges = nodes, 42, harness.NodesAlone
	w, err := sim.New(c)
	if err != nil {
		t.Fatal(err)
	}
	w.Run(time.Minute)
	return w
}

func TestUnrulyDetectorsGetAnError(t *testing.T) {
	for rule, want := range map[int]string{
		1: `ticks in a heartbeat interval`, 2: `panics at door_test.go:\d+: out of ideas`, 3: `floods: more than \d+ messages`,
		4: `a message of 262145 bytes`, 5: `door.Declare names "node\d:5000", want a peer`, 6: `returns <nil>`,
		7: `door.Note names "node\d:5000"`,
	} {
		want = fmt.Sprintf(`^detector unruly:rule=%d on node\d:5000, seed 42: .*%s`, rule, want)
		if err := unrulyWorld(t, rule, 4).Err(); !regexp.MustCompile(want).MatchString(fmt.Sprint(err)) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// TestNodesFindMembersForTheirDetector has a detector that sends to one peer only, and no provider.
func TestNodesFindMembersForTheirDetector(t *testing.T) {
	w := unrulyWorld(t, 0, 20)
	for _, name := range w.Nodes() {
		if n := w.Node(name); w.Err() != nil || n.Known() != 19 || !n.Settled() {
			t.Fatalf("%s: %v; knows %d nodes, awaits %q", name, w.Err(), n.Known(), n.Awaits())
		}
	}
}

func TestSpecsThatCannotRunAreRefused(t *testing.T) {
	changed, _ := catalog.ByName("rr")
	changed.Offset = func(int64, int) int { return 1 }
	unknown := changed
	unknown.Name = "mine"
	for want, spec := range map[string]protocol.Spec{"it differs": changed, `"mine": want one of`: unknown} {
		if _, err := sim.New(sim.DefaultConfig(spec)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestWrongKindsAndParametersAreRefused(t *testing.T) {
	parse := func(name string) error { _, err := catalog.Parse(name); return err }
	for want, err := range map[string]error{
		"the protocol rr has this name": catalog.Add(door.Kind{Name: "rr", New: unrulyKind.New}),
		`name "a b"`:                    catalog.Add(door.Kind{Name: "a b", New: unrulyKind.New}),
		"New is not set":                catalog.Add(door.Kind{Name: "a"}),
		"want an int, a float64":        catalog.Add(door.Kind{Name: "a", New: unrulyKind.New, Parameters: map[string]any{"x": "y"}}),
		"want one of cleanup":           parse("classic:clean=1"),
		"cleanup=NaN: want a number":    parse("classic:cleanup=NaN"),
		"rr has no parameters":          parse("rr:x=1"),
	} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// chatty is all-to-all with a note for each failed call. It also answers each heartbeat, and overwrites the answer's
// buffer in its next step.
type chatty struct {
	door.Detector
	buffer []byte
}

func (d *chatty) Step(now time.Time, e door.Event) []door.Effect {
	copy(d.buffer, "xxx")
	effects := d.Detector.Step(now, e)
	switch e := e.(type) {
	case door.CallFailed:
		text := fmt.Sprint("refused\n", e.Refused, strings.Repeat("ä", 300))
		return append(effects, door.Note{Peer: e.To, Text: text})
	case door.Received:
		if d.buffer = []byte("yes"); len(e.Body) == 0 {
			return append(effects, door.Send{To: e.From, Body: d.buffer})
		} else if string(e.Body) != "yes" {
			panic("a body has changed on its way")
		}
	}
	return effects
}

var errChatty = catalog.Add(door.Kind{
	Name: "chatty", New: func(n door.Node) door.Detector { return &chatty{Detector: textbook.AllToAll.New(n)} },
})

func chattyWorld(t *testing.T) *sim.World {
	t.Helper()
	spec, _ := catalog.ByName("chatty")
	c := sim.DefaultConfig(spec)
	c.Judges = harness.NodesAlone
	w, err := sim.New(c)
	if err != nil || errChatty != nil {
		t.Fatal(err, errChatty)
	}
	w.Run(10 * time.Second)
	return w
}

func TestNotesTellARefusalFromSilence(t *testing.T) {
	w, notes := chattyWorld(t), map[string]string{}
	w.Observe(sim.Hooks{Step: func(s sim.Step) {
		for _, e := range s.Effects {
			if note, ok := e.(door.Note); ok {
				notes[note.Peer.Name()] = note.Text
			}
		}
	}})
	w.Kill("node2")
	w.Unplug("node3")
	w.Run(10 * time.Second)
	for name, want := range map[string]string{"node2": "refused trueä", "node3": "refused falseä"} {
		if got := notes[name]; w.Err() != nil || !strings.HasPrefix(got, want) || len([]rune(got)) != door.MaxNote {
			t.Errorf("%v; %s: %q, want %d characters that begin with %q", w.Err(), name, got, door.MaxNote, want)
		}
	}
}

func TestASlowNodeMayAnswerItsBacklog(t *testing.T) {
	w := chattyWorld(t)
	w.SetWork("node1", 500*time.Millisecond)
	w.Run(2 * time.Minute)
	w.SetWork("node1", 0)
	if w.Run(10 * time.Second); w.Err() != nil {
		t.Error(w.Err())
	}
}
