package voting

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// leftNote returns a correction that dismisses a process.
func leftNote(a gossip.Address, generation, kind int32, age time.Duration) gossip.Matrix {
	e := gossip.DigestEntry{Address: a, AppVersion: kind, Generation: generation, Heartbeat: math.MaxInt32}
	return gossip.Matrix{Digest: gossip.Digest{e}, Rows: []gossip.Row{{Left: true, Age: age}}}
}

func TestWhichDismissalsRemoveARunningMember(t *testing.T) {
	for name, c := range map[string]struct {
		kind  int32
		age   time.Duration
		stays bool
	}{
		"tentative":                  {tentative, 0, true},
		"binding":                    {binding, time.Second, false},
		"binding, from behind a cut": {binding, time.Minute, true},
	} {
		n := deciding(t, catalog.DefaultParameters(library), "b:1", "c:1")
		n.Step(began, protocol.Receive{From: "b:1", Message: leftNote("c:1", 1_000_000, c.kind, c.age)})
		if n.Knows("c:1") != c.stays {
			t.Errorf("%s: the member stays: %v, want %v", name, n.Knows("c:1"), c.stays)
		}
	}
}

func TestOwnDismissalRaisesTheGeneration(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library), "b:1")
	before := n.own().Generation
	n.Step(began, protocol.Receive{From: "b:1", Message: leftNote(n.self, before, tentative, time.Minute)})
	if n.own().Generation <= before {
		t.Errorf("the generation is %d, want more than %d", n.own().Generation, before)
	}
}

func TestOnlyPromptAnswersMakeADismissalBinding(t *testing.T) {
	for after, want := range map[time.Duration]int32{time.Millisecond: binding, 600 * time.Millisecond: tentative} {
		n := deciding(t, catalog.DefaultParameters(library), "b:1", "c:1")
		for _, e := range n.Step(began, protocol.Forget{Node: "c:1"}) {
			if send, ok := e.(protocol.Send); ok {
				n.Step(began.Add(after), protocol.Delivered{ID: send.ID})
			}
		}
		if got := n.quiet.departed["c:1"].entry.AppVersion; got != want {
			t.Errorf("answers after %v give the kind %d, want %d", after, got, want)
		}
	}
}

// At any supported round-trip time, a new connection is prompt, and an answer after a cut of T_fail/4 is not.
func TestPromptAnswersAtAnyDistance(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library), "b:1").quiet
	for trip := time.Millisecond; trip <= n.timing.Fail/5; trip += time.Millisecond {
		n.roundTrips["b:1"] = roundTrips{quickest: roundTrip{took: trip, at: -time.Minute}}
		for took, want := range map[time.Duration]bool{2 * trip: true, n.timing.Fail/4 + trip: false} {
			if got := n.answeredPromptly(call{To: "b:1", At: n.clock - took}); got != want {
				t.Fatalf("round trip %v: an answer after %v is prompt: %v, want %v", trip, took, got, want)
			}
		}
	}
}

// The first round trip that the node measures can be that of another call which the same cut has held up.
func TestARoundTripAcrossACutMakesNoAnswerPrompt(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library), "b:1").quiet
	for cut := n.timing.Fail / 4; cut < n.timing.Fail/2; cut += time.Millisecond {
		n.roundTrips["b:1"] = roundTrips{quickest: roundTrip{took: cut, at: n.clock}}
		if n.answeredPromptly(call{To: "b:1", At: n.clock - cut}) {
			t.Fatalf("an answer after a cut of %v is prompt", cut)
		}
	}
}

// The node reaches one of four peers, and dismisses the others one by one.
func TestDismissalsMakeNoMajority(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library), "b:1", "c:1", "d:1", "e:1")
	for i, a := range []gossip.Address{"c:1", "d:1", "e:1"} {
		now := began.Add(time.Duration(i) * time.Second)
		n.Step(now, protocol.Forget{Node: a})
		for id, c := range n.calls {
			if c.To == "b:1" {
				n.Step(now, protocol.Delivered{ID: id})
			} else {
				n.Step(now, protocol.Failed{ID: id, Dropped: true})
			}
		}
		if n.quiet.departed[a].entry.AppVersion != tentative {
			t.Errorf("the dismissal of %s is binding", a)
		}
	}
}

// Each call takes 300 ms, and every fourth one fails.
func TestRollCallSucceedsAtAnySize(t *testing.T) {
	for _, size := range []int{8, 100, 900} {
		var peers []gossip.Address
		for i := range size {
			peers = append(peers, gossip.Address(fmt.Sprintf("m%03d:1", i)))
		}
		n := deciding(t, catalog.DefaultParameters(library), peers...)
		effects, now := n.Step(began, protocol.Forget{Node: peers[0]}), began
		for range 3 {
			now = now.Add(300 * time.Millisecond)
			var next []protocol.Effect
			for _, e := range slices.Clone(effects) {
				switch send, ok := e.(protocol.Send); {
				case !ok:
				case send.ID%4 == 0:
					next = append(next, n.Step(now, protocol.Failed{ID: send.ID, Dropped: true})...)
				default:
					next = append(next, n.Step(now, protocol.Delivered{ID: send.ID})...)
				}
			}
			effects = next
		}
		if n.quiet.departed[peers[0]].entry.AppVersion != binding {
			t.Errorf("among %d peers, the dismissal stays tentative", size)
		}
	}
}
