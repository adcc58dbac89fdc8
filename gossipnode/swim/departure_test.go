package swim_test

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/swim"
	"gossiprpc/internal/gossip"
)

// A member can miss all news of a departure. Whoever it then tells of its suspicion or verdict corrects it at once.
func TestAnAccuserLearnsOfTheDeparture(t *testing.T) {
	left := swim.Update{Member: "c:1", Status: swim.Left, Incarnation: 3}
	for _, accusation := range []swim.Status{swim.Suspect, swim.Dead} {
		for _, incarnation := range []uint64{2, 3} {
			m, err := swim.New(swim.DefaultConfig("a:1", []gossip.Address{"b:1", "c:1"}))
			if err != nil {
				t.Fatal(err)
			}
			tellsOfDeparture := func(updates ...swim.Update) bool {
				ping := swim.Receive{From: "b:1", Message: swim.Message{Type: swim.Ping, Number: 1, Updates: updates}}
				return slices.ContainsFunc(m.Step(time.Unix(1, 0), ping), func(e swim.Effect) bool {
					send, ok := e.(swim.Send)
					return ok && slices.Contains(send.Message.Updates, left)
				})
			}
			for news := tellsOfDeparture(left); news; {
				news = tellsOfDeparture()
			}
			if u := (swim.Update{Member: "c:1", Status: accusation, Incarnation: incarnation, From: "b:1"}); !tellsOfDeparture(u) {
				t.Errorf("the answer to %+v does not say that the member has left", u)
			}
		}
	}
}

// A member that was away while another one left learns of that from the first message that it gets. Otherwise its
// suspicion of the leaver could end in a verdict although the network works again.
func TestAnAbsentMemberLearnsOfTheDeparture(t *testing.T) {
	left := swim.Update{Member: "c:1", Status: swim.Left, Incarnation: 3}
	for _, status := range []swim.Status{swim.Suspect, swim.Dead} {
		for _, leavesFirst := range []bool{false, true} {
			m, err := swim.New(swim.DefaultConfig("a:1", []gossip.Address{"b:1", "c:1", "d:1"}))
			if err != nil {
				t.Fatal(err)
			}
			answer := func(at int64, to gossip.Address, updates ...swim.Update) []swim.Update {
				ping := swim.Receive{From: to, Message: swim.Message{Type: swim.Ping, Number: 1, Updates: updates}}
				effects := m.Step(time.Unix(at, 0), ping)
				return effects[len(effects)-1].(swim.Send).Message.Updates
			}
			answer(1, "d:1")
			changes := []swim.Update{{Member: "d:1", Status: status, From: "b:1"}, left}
			if leavesFirst {
				slices.Reverse(changes)
			}
			for i, u := range changes {
				for news := answer(int64(2+i), "b:1", u); len(news) > 0; {
					news = answer(int64(2+i), "b:1")
				}
			}
			if got := answer(4, "d:1"); !slices.Contains(got, left) {
				t.Errorf("after %v, the answer to the absent member has only %v", changes, got)
			}
		}
	}
}
