package agreement

import (
	"fmt"
	"time"

	"gossiprpc/internal/gossip"
)

// Status is a node's opinion of a member.
type Status uint8

const (
	Unknown   Status = iota // known by name only, because it was silent when the node learnt of it
	Running                 // it answers the node's calls, or has not been silent for long
	Suspicion               // it has not answered for half of T_fail, and the verdict is still open
	Dead                    // declared failed
	Gone                    // it has left, and said so
)

var statusNames = [...]string{
	Unknown: "unknown", Running: "alive", Suspicion: "suspected", Dead: "failed", Gone: "left",
}

func (s Status) String() string { return statusNames[s] }

// Kind is the type of an [Event].
type Kind uint8

const (
	Joined    Kind = iota + 1 // Node runs, and was not known before
	Suspected                 // Node does not answer
	Cleared                   // Node is up after all, before any verdict
	Failed                    // the members agree that Node has failed
	Returned                  // Node runs again after it had failed or left
	Restarted                 // Node runs in a new process, and nobody had declared the last one failed
	Left                      // Node has left the cluster on purpose
	CutOff                    // the node hears fewer than half of the members, so it declares nobody failed
	Connected                 // the node hears at least half of them again
	Full                      // there are more than MaxMembers members; no verdicts about the others
	Forgotten                 // Node had failed, and the node has no room for its name any more: no Returned will follow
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
	Node gossip.Address // the member; empty for CutOff, Connected and Full
	// Generation is that of Node.
	Generation int32
	// Others are the members that suspect Node (Failed), or that are unreachable (CutOff), sorted.
	Others []gossip.Address
	False  bool // Returned: the same process still runs, so the verdict was wrong
	// Hears and Of say how many members the node hears, itself included, and how many there are
	// (CutOff and Connected).
	Hears, Of int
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
		if len(e.Others) == 0 {
			return "cut off: members answer this one, but none calls it: check its name, and the firewall"
		}
		return fmt.Sprintf("cut off: hears %d of %d members, and declares nobody failed; unreachable: %s",
			e.Hears, e.Of, join(e.Others))
	case Connected:
		return fmt.Sprintf("connected again: hears %d of %d members", e.Hears, e.Of)
	}
	return fmt.Sprintf("more than %d members: no verdicts about the others", MaxMembers)
}

// maxNamed limits the members that a sentence names.
const maxNamed = 8

func join(all []gossip.Address) string { return gossip.Few(all, maxNamed) }

func (s *State) emit(e Event) {
	e.At, s.changedAt = s.now, s.now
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
