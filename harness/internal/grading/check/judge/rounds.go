package judge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// sentGossip is a message that the program sent by itself: gossip or a SYN.
type sentGossip struct {
	time   time.Duration
	to     string
	digest gossip.Digest
}

func (t Transcript) rounds(after time.Duration) (all []sentGossip) {
	for _, m := range t.Messages {
		r, ok := m.Request.(machine.Message)
		if !ok || m.From != Node || m.At < after {
			continue
		}
		switch r.Message.(type) {
		case gossip.Syn, gossip.Gossip:
			all = append(all, sentGossip{m.At, m.To, gossip.DigestIn(r.Message)})
		}
	}
	return all
}

// inRow is how many rounds in a row must be right. Of 8,000 such rows with random targets, one looks like a
// ring of 8 nodes.
const inRow = 9

// Rounds judges whether the program gossips at the right pace, and to the right targets. It is content with
// any rounds in a row that are right, because greetings and a busy machine can disturb others.
func Rounds(t Transcript) *Complaint {
	all := t.rounds(0)
	for end := inRow; end <= len(all); end++ {
		if row := all[end-inRow : end]; t.pace(row) == nil && t.order(row) == nil {
			return nil
		}
	}
	last := all[max(0, len(all)-inRow):]
	c := t.pace(last)
	if c == nil {
		c = t.order(last)
	}
	c.About, c.Outgoing = []string{"acceptSyn", "receiveGossip"}, true
	return c
}

// pace returns a complaint if rounds do not have the gossip interval, or if one is missing.
func (t Transcript) pace(row []sentGossip) *Complaint {
	c := &Complaint{Expected: fmt.Sprintf("a message to another node every %v", t.Timing.Gossip)}
	if len(row) < inRow {
		c.Came = fmt.Sprintf("%s in %.1f s", count(len(row), "message"), t.Now.Seconds())
		c.Hint = "After it has greeted its seed, a node calls receiveGossip of another node in each round. " +
			"Does an exception end the rounds?"
		return c
	}
	mean := (row[len(row)-1].time - row[0].time) / time.Duration(len(row)-1)
	gap := longestGap(row)
	if mean >= t.Timing.Gossip*2/3 && gap <= t.Timing.Gossip*5/3 {
		return nil
	}
	c.Came = fmt.Sprintf("one every %.2f s, with gaps of up to %.2f s, to %s", mean.Seconds(), gap.Seconds(), targets(row))
	c.Hint = "The interval is {gossip}, in seconds. Without this word in the command it is 3 s."
	if t.Protocol.Ring != protocol.NoRing && gap > t.Timing.Gossip*5/3 && t.order(row) == nil {
		c.Hint = fmt.Sprintf("Some rounds are missing. Does the node gossip to itself? In a ring of %d nodes, the node %[1]d places "+
			"further is the node itself.", len(t.Ring))
	}
	return c
}

func longestGap(row []sentGossip) (gap time.Duration) {
	for i := 1; i < len(row); i++ {
		gap = max(gap, row[i].time-row[i-1].time)
	}
	return gap
}

// order returns a complaint if the targets of a whole row are not those of the protocol.
func (t Transcript) order(row []sentGossip) *Complaint {
	own, n := slices.Index(t.Ring, Node), len(t.Ring)
	c := &Complaint{Came: "to " + targets(row)}
	switch t.Protocol.Ring {
	case protocol.NoRing:
		c.Expected = "in each round a node that is drawn from all others"
		c.Hint = "Draw the target anew in each round, from all other nodes. The provider's getMapping lists them."
		if distinct(row) >= 3 {
			return nil
		}
	case protocol.KnownRing:
		c.Expected = fmt.Sprintf("each of the %d other nodes once in %d rounds, and then again in the same order", n-1, n-1)
		c.Hint = "Round r goes r places further in the ring of all known nodes, for r from 1 to n-1. Then r is 1 again."
		if repeats(row, n-1) {
			return nil
		}
	case protocol.ListRing:
		var cycle []string
		for r := range t.Protocol.Period(n) {
			cycle = append(cycle, t.Ring[(own+t.Protocol.Offset(int64(r), n))%n])
		}
		c.Expected = fmt.Sprintf("to %s, and again from the beginning. The provider's list is %s, and these are %s places after the node",
			strings.Join(cycle, ", "), strings.Join(t.Ring, ", "), offsets(t.Protocol, n))
		c.Hint = "The ring is the answer of the provider's getMapping, in its order. After the last place comes the first."
		if follows(row, cycle) {
			return nil
		}
	}
	return c
}

func targets(row []sentGossip) string {
	var names []string
	for _, r := range row {
		names = append(names, r.to)
	}
	return strings.Join(names, ", ")
}

func offsets(p protocol.Spec, n int) string {
	var all []string
	for r := range p.Period(n) {
		all = append(all, fmt.Sprint(p.Offset(int64(r), n)))
	}
	return strings.Join(all, ", ")
}

func distinct(row []sentGossip) int {
	seen := map[string]bool{}
	for _, r := range row {
		seen[r.to] = true
	}
	return len(seen)
}

// repeats reports whether the targets repeat after a period, and differ within it.
func repeats(row []sentGossip, period int) bool {
	for i := range row {
		if i >= period && row[i].to != row[i-period].to {
			return false
		}
	}
	return distinct(row[:period]) == period
}

// follows reports whether the targets are those of a cycle, from any place in it on.
func follows(row []sentGossip, cycle []string) bool {
	start := slices.Index(cycle, row[0].to)
	for i, r := range row {
		if start < 0 || r.to != cycle[(start+i)%len(cycle)] {
			return false
		}
	}
	return true
}
