package agreement

import (
	"fmt"
	"time"

	"gossiprpc/internal/gossip"
)

// Status is a node's opinion of a member.
type Status uint8

const (
	// Unknown means that the node has learnt the member's name, but has had no sign of life from it.
	Unknown Status = iota
	// Running means that the member answers the node's calls, or has been silent only briefly.
	Running
	// Suspicion means that the member has not answered for at least T_fail/2, and there is no verdict yet.
	Suspicion
	// Dead means that the member is declared failed.
	Dead
	// Gone means that the member has announced that it leaves.
	Gone
)

var statusNames = [...]string{
	Unknown: "unknown", Running: "alive", Suspicion: "suspected", Dead: "failed", Gone: "left",
}

func (s Status) String() string { return statusNames[s] }

// Kind is the type of an [Event].
type Kind uint8

const (
	// Joined means that a new member has given its first sign of life.
	Joined Kind = iota + 1
	// Suspected means that the member does not answer, but there is no verdict yet.
	Suspected
	// Cleared means that a suspected member has turned out to be alive before any verdict.
	Cleared
	// Failed means that at least half of the members agree that the member has failed.
	Failed
	// Returned means that the member is running again after it had failed or left.
	Returned
	// Restarted means that the member runs in a new process, and the old one was not declared failed.
	Restarted
	// Left means that the member has left the cluster on purpose.
	Left
	// CutOff means that the node reaches too few members, or none can call it. So it declares nobody failed.
	CutOff
	// Connected means that the node is no longer cut off.
	Connected
	// Full means that there are more than MaxMembers members. The node gives no verdicts about the rest.
	Full
	// Forgotten means that the node has dropped the name of a failed member for lack of room. No Returned will
	// follow.
	Forgotten
)

var kindNames = [...]string{
	Joined: "joined", Suspected: "suspected", Cleared: "cleared", Failed: "failed", Returned: "returned",
	Restarted: "restarted", Left: "left", CutOff: "cut off", Connected: "connected", Full: "full",
	Forgotten: "forgotten",
}

func (k Kind) String() string { return kindNames[k] }

// Event is a change in a node's view of the cluster. It is read-only and may be shared.
type Event struct {
	At   time.Time
	Kind Kind
	// Node is the member that the event is about. It is empty for CutOff, Connected and Full.
	Node gossip.Address
	// Generation identifies the process of Node that the event is about.
	Generation int32
	// Others lists the members that suspect Node in a Failed event, and the unreachable members in a CutOff event. It
	// is sorted.
	Others []gossip.Address
	// False is set in a Returned event if the node knows that the same process is still running, so that the
	// verdict was wrong.
	False bool
	// Hears is the number of members that the node hears, itself included, and Of is the number of all voting
	// members. Both are set for CutOff and Connected.
	Hears, Of int
	// Quorum is set in a CutOff event if the node hears fewer members than that. Uncalled is set if none can call it.
	Quorum   int
	Uncalled bool
	// GaveUp is set in a Connected event if the node has stopped waiting for a majority.
	GaveUp bool
}

// String returns the event as a sentence without its time.
func (e Event) String() string {
	switch e.Kind {
	case Joined:
		return fmt.Sprintf("%s has joined", e.Node)
	case Suspected:
		return fmt.Sprintf("%s is suspected: it does not answer", e.Node)
	case Cleared:
		return fmt.Sprintf("%s is alive after all", e.Node)
	case Failed:
		if len(e.Others) == 0 {
			return fmt.Sprintf("%s has failed", e.Node)
		}
		return fmt.Sprintf("%s has failed, suspected by %s", e.Node, join(e.Others))
	case Returned:
		if e.False {
			return fmt.Sprintf("%s has returned, it had not failed", e.Node)
		}
		return fmt.Sprintf("%s has returned", e.Node)
	case Restarted:
		return fmt.Sprintf("%s has restarted", e.Node)
	case Left:
		return fmt.Sprintf("%s has left", e.Node)
	case Forgotten:
		return fmt.Sprintf("%s is forgotten: it failed long ago, and would join as a new member", e.Node)
	case CutOff:
		return "cut off: " + e.whyCutOff()
	case Connected:
		if e.GaveUp {
			return fmt.Sprintf("goes on without its former majority: hears %d of %d members, and no longer counts the others",
				e.Hears, e.Of)
		}
		return fmt.Sprintf("connected again: hears %d of %d members", e.Hears, e.Of)
	}
	return fmt.Sprintf("more than %d members: no verdicts about the others", MaxMembers)
}

func (e Event) whyCutOff() string {
	if e.Uncalled {
		return "members answer this one, but none calls it: check its name, and the firewall"
	}
	text := fmt.Sprintf("hears %d of %d members", e.Hears, e.Of)
	if e.Quorum > 0 {
		text += fmt.Sprintf(", needs a quorum of %d", e.Quorum)
	}
	if text += ", and declares nobody failed"; len(e.Others) > 0 {
		text += "; unreachable: " + join(e.Others)
	}
	return text
}

// maxNamed limits the member names in the text of an event.
const maxNamed = 8

func join(all []gossip.Address) string { return gossip.Few(all, maxNamed) }

func (s *State) emit(e Event) {
	if e.At = s.now; e.Kind == Failed {
		s.failedAt = s.now
	} else {
		s.changedAt = s.now
	}
	if e.Kind != Joined && e.Kind != Left {
		s.troubledAt = s.now
	}
	s.events = append(s.events, e)
}

// IsVerdict reports whether the event is a verdict, and not only a change that may lead to one.
func (e Event) IsVerdict() bool {
	switch e.Kind {
	case Failed, Returned, Left, CutOff, Connected, Forgotten:
		return true
	}
	return false
}
