package rules

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// call is a call to a peer that has not ended yet.
type call struct {
	to gossip.Address
	at time.Duration
}

// roundAttempt is what a round has done to get an answer.
type roundAttempt struct {
	calls    map[uint64]gossip.Address // by ID; nil: the round is not judged
	lastCall time.Duration
	answered gossip.Address // the first target that has answered
}

// mostTargets is how many targets a round tries without an answer.
const mostTargets = 40

// checkRetries checks that a round calls further targets if and only if it has no answer: at once after a refusal,
// and otherwise after a quarter of the interval (docs/DECISIONS.md, "Targets"). It leaves out rounds whose calls
// cannot be told from those of joining.
func (n *Node) checkRetries(s Step) (int, error) {
	a := &n.attempt
	calls := slices.DeleteFunc(slices.Clone(s.Calls), func(c Call) bool { return answers(c.Message) })
	ambiguous := slices.ContainsFunc(calls, func(c Call) bool {
		mayReply := c.To == s.From || s.Answered && c.To == n.ended.to
		return mayReply || n.byAddress[c.To] == nil || !is[gossip.Gossip](c.Message)
	})
	switch {
	case ambiguous || n.crowded || n.rounds.ring == nil:
		*a = roundAttempt{}
		return 0, nil
	case n.rounds.begins:
		return n.beginAttempt(s, calls)
	case a.calls == nil:
		return 0, nil
	}
	if s.Answered && a.answered == "" {
		a.answered = a.calls[s.Ended]
	}
	err := n.checkFurtherCalls(s, calls)
	n.noteAttempt(s, calls)
	if err == nil {
		err = n.checkPatience(s)
	}
	return 0, err
}

// beginAttempt checks the first calls of a round. A target that has been slow before may get a second one beside it.
func (n *Node) beginAttempt(s Step, calls []Call) (int, error) {
	n.attempt = roundAttempt{}
	if len(calls) == 0 || s.Ended != 0 && !s.Answered { // a refusal may have caused a last call of the previous round
		return 0, nil
	}
	n.attempt.calls = map[uint64]gossip.Address{}
	n.noteAttempt(s, calls)
	if len(calls) > 2 || len(calls) == 2 && !n.wasSlow(calls[0].To) {
		return 1, fmt.Errorf("%s began a round with %d calls, but a round has one target", n.name(), len(calls))
	}
	return 1, n.checkPatience(s)
}

func (n *Node) noteAttempt(s Step, calls []Call) {
	for _, c := range calls {
		n.attempt.calls[c.ID], n.attempt.lastCall = c.To, s.At
	}
}

// checkFurtherCalls checks the calls of a step that does not begin a round.
func (n *Node) checkFurtherCalls(s Step, calls []Call) error {
	a := n.attempt
	failed := a.calls[s.Ended] != "" && !s.Answered
	switch waited := s.At - a.lastCall; {
	case len(calls) > 0 && a.answered != "":
		return fmt.Errorf("%s called %s although %s had answered in the same round",
			n.name(), n.run.name(calls[0].To), n.run.name(a.answered))
	case len(calls) > 0 && !failed && waited < n.Gossip/4-tolerance:
		return fmt.Errorf("%s called %s only %s after its last target, but a round waits %s for an answer",
			n.name(), n.run.name(calls[0].To), seconds(waited), seconds(n.Gossip/4))
	case len(calls) == 0 && failed && s.At-n.ended.at < n.Gossip/4-tolerance && n.mustGoOn():
		return fmt.Errorf("%s called no other peer after its call to %s had failed",
			n.name(), n.run.name(n.ended.to))
	}
	return nil
}

// checkPatience checks that a round does not wait too long for an answer. After slow answers it may.
func (n *Node) checkPatience(s Step) error {
	if waited := max(s.At, s.Wakes) - n.attempt.lastCall; waited > n.Gossip/4+tolerance && !n.lagged && n.mustGoOn() {
		return fmt.Errorf("%s was going to wait at least %s for an answer, but a round calls further peers after %s",
			n.name(), seconds(waited), seconds(n.Gossip/4))
	}
	return nil
}

// mustGoOn reports whether the round has no answer, and has targets left.
func (n *Node) mustGoOn() bool {
	return n.attempt.answered == "" && len(n.attempt.calls) < min(len(n.rounds.ring)-1, mostTargets)
}

// endCall finds the call that a step ends, and notes whether it was slow.
func (n *Node) endCall(s Step) {
	c, underWay := n.underWay[s.Ended]
	if n.ended = c; !underWay {
		return
	}
	delete(n.underWay, s.Ended)
	if s.At-c.at > n.Gossip/8-tolerance { // a round waits twice as long as recent answers took
		n.slow[c.to], n.lagged = true, n.lagged || s.Answered
	}
}

// wasSlow reports whether a call to a peer may have timed out before.
func (n *Node) wasSlow(a gossip.Address) bool {
	for _, c := range n.underWay {
		if c.to == a {
			return true
		}
	}
	return n.slow[a]
}
