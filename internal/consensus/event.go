package consensus

import (
	"fmt"
	"time"

	"gossiprpc/internal/gossip"
)

// Kind is the type of an Event.
type Kind uint8

const (
	Joined     Kind = iota + 1 // Node registered for the first time
	TakenIn                    // Node was added without registering
	Restarted                  // a new incarnation of Node began; Why says what showed it
	Beating                    // Node sent a heartbeat or registered after silence
	Silent                     // no heartbeat and no registration of Node within T_fail
	Eligible                   // Node's opinions count from now on
	Ineligible                 // Node's opinions no longer count
	Suspected                  // Observer suspects Node
	Cleared                    // Observer no longer suspects Node
	Withdrawn                  // Observer no longer has an opinion about Node
	Failed                     // Node was declared failed
	Alive                      // Node is no longer declared failed
	Forgotten                  // Node was dropped
	Deaf                       // the monitor hears too few nodes; Why says how few
	Hears                      // the monitor hears enough nodes again; Why says how many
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
	At          time.Time
	Kind        Kind
	Node        gossip.Address   // the node that the event is about
	Incarnation uint32           // of Node
	Observer    gossip.Address   // Suspected, Cleared, Withdrawn: the observer whose opinion changed
	Observers   []gossip.Address // Failed: those that suspect Node; Alive: those that say it is alive
	False       bool             // Cleared, Alive: the suspicion or verdict was wrong
	Why         string           // Restarted, TakenIn, Deaf, Hears: details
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
