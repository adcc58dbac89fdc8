package member

import (
	"time"

	"gossiprpc/gossipnode/agreement"
)

// State says what has last happened to a member.
//
// Members can disagree about Left and Failed. If a peer leaves, restarts and crashes while one member is cut off, that
// member keeps it as Left, and all others have it as Failed. Treat both as gone.
type State uint8

// The states.
const (
	Joined    State = iota + 1 // it runs, and was not known before
	Suspected                  // it does not answer. Returned, Failed or Left follows
	Failed                     // the members agree that it has failed
	Returned                   // it runs again, or runs in a new process
	Left                       // it has left on purpose, or a member has called Forget for it
	Updated                    // it runs, and has new metadata
)

var stateNames = [...]string{
	Joined: "joined", Suspected: "suspected", Failed: "failed", Returned: "returned", Left: "left", Updated: "updated",
}

func (s State) String() string {
	if int(s) < len(stateNames) && stateNames[s] != "" {
		return stateNames[s]
	}
	return "unknown"
}

// states has the State that follows from a verdict.
var states = map[agreement.Kind]State{
	agreement.Joined: Joined, agreement.Suspected: Suspected, agreement.Failed: Failed, agreement.Left: Left,
	agreement.Cleared: Returned, agreement.Returned: Returned, agreement.Restarted: Returned,
}

// Member is what this program knows of a member.
type Member struct {
	Name  string
	State State
	Since time.Time // when this program learnt of State
	Meta  string    // its [Config.Meta], or what it has set since
}

// Alive reports whether the member is considered running: its State is Joined, Returned or Updated.
func (m Member) Alive() bool { return m.State == Joined || m.State == Returned || m.State == Updated }

// Event is a change of a member.
type Event struct {
	Member     // after the change
	Missed int // earlier changes that the program did not get, because it read too slowly
}
