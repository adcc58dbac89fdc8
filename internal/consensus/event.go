package consensus

import (
	"fmt"
	"time"

	"gossiprpc/internal/gossip"
)

// Kind is the type of an Event.
type Kind uint8

const (
	// Joined means that the node has registered for the first time.
	Joined Kind = iota + 1
	// TakenIn means that the node was added without a registration.
	TakenIn
	// Restarted means that a new incarnation of the node has begun. Event.Why names the evidence.
	Restarted
	// Beating means that a silent node has sent a heartbeat or has registered.
	Beating
	// Silent means that the node has sent no heartbeat and no registration for T_fail.
	Silent
	// Eligible means that the node's opinions of other nodes count from now on.
	Eligible
	// Ineligible means that the node's opinions of other nodes no longer count.
	Ineligible
	// Suspected means that Event.Observer has begun to suspect the node.
	Suspected
	// Cleared means that Event.Observer considers the node alive again.
	Cleared
	// Withdrawn means that Event.Observer no longer has an opinion about the node.
	Withdrawn
	// Failed means that the node was declared failed.
	Failed
	// Alive means that the node is no longer declared failed.
	Alive
	// Forgotten means that the node was removed.
	Forgotten
	// Deaf means that the monitor hears fewer than half of the nodes. Event.Why has the numbers.
	Deaf
	// Hears means that the monitor hears at least half of the nodes again. Event.Why has the numbers.
	Hears
)

var kindNames = [...]string{
	Joined: "joined", TakenIn: "taken in", Restarted: "restarted", Beating: "beating", Silent: "silent",
	Eligible: "eligible", Ineligible: "not eligible", Suspected: "suspected", Cleared: "cleared", Withdrawn: "withdrawn",
	Failed: "failed", Alive: "alive", Forgotten: "forgotten",
	Deaf: "deaf", Hears: "hears",
}

// String returns the kind's name in logs and transcripts.
func (k Kind) String() string {
	if int(k) < len(kindNames) && kindNames[k] != "" {
		return kindNames[k]
	}
	return fmt.Sprintf("kind %d", uint8(k))
}

// Event is a change in a State. It is read-only and may be shared.
type Event struct {
	At   time.Time
	Kind Kind
	// Node and Incarnation identify the node that the event is about.
	Node        gossip.Address
	Incarnation uint32
	// Observer is the node whose opinion has changed. It is set for Suspected, Cleared and Withdrawn.
	Observer gossip.Address
	// Observers lists the nodes that suspect Node in a Failed event, and those that consider it alive in an Alive
	// event.
	Observers []gossip.Address
	// False is set in a Cleared or Alive event if Node has not restarted, so that the suspicion or verdict was wrong.
	False bool
	// Why gives details for people. It is set for Restarted, TakenIn, Deaf and Hears.
	Why string
}

// String returns the event as one line, without its time.
func (e Event) String() string {
	switch e.Kind {
	case Deaf, Hears:
		return "monitor: " + e.Why // no node is involved
	case Restarted:
		return fmt.Sprintf("%s: incarnation %d, %s", e.Node, e.Incarnation, e.Why)
	case Suspected:
		return fmt.Sprintf("%s suspects %s", e.Observer, e.Node)
	case Cleared:
		if e.False {
			return fmt.Sprintf("%s clears %s: a false suspicion", e.Observer, e.Node)
		}
		return fmt.Sprintf("%s clears %s", e.Observer, e.Node)
	case Withdrawn:
		return fmt.Sprintf("%s no longer has an opinion about %s", e.Observer, e.Node)
	case TakenIn:
		if e.Why != "" {
			return fmt.Sprintf("%s: taken in, %s", e.Node, e.Why)
		}
	case Failed:
		if len(e.Observers) == 0 {
			return fmt.Sprintf("%s: failed, silent, and no observer reports it alive", e.Node)
		}
		return fmt.Sprintf("%s: failed, suspected by %s", e.Node, names(e.Observers))
	case Alive:
		text := fmt.Sprintf("%s: alive, cleared by %s", e.Node, names(e.Observers))
		if len(e.Observers) == 0 {
			text = fmt.Sprintf("%s: alive, heard from again", e.Node)
		}
		if e.False {
			text += ": a false failure"
		}
		return text
	}
	return fmt.Sprintf("%s: %s", e.Node, e.Kind)
}

func names(as []gossip.Address) string { return gossip.Few(as, len(as)) }
