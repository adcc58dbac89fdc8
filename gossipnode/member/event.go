package member

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"gossiprpc/gossipnode/agreement"
)

// State says what has last happened to a member. In JSON and in logs it is written as its name, such as "failed".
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

// MarshalText returns the state's name, or its number if it has no name.
func (s State) MarshalText() ([]byte, error) {
	if s < Joined || int(s) >= len(stateNames) {
		return strconv.AppendUint(nil, uint64(s), 10), nil
	}
	return []byte(stateNames[s]), nil
}

// UnmarshalText reads a state's name or number.
func (s *State) UnmarshalText(text []byte) error {
	if i := slices.Index(stateNames[:], string(text)); i >= int(Joined) {
		*s = State(i)
		return nil
	}
	number, err := strconv.ParseUint(string(text), 10, 8)
	if err != nil {
		return fmt.Errorf("member state %q: want one of %v", text, stateNames[Joined:])
	}
	*s = State(number)
	return nil
}

// UnmarshalJSON reads a state's name or number.
func (s *State) UnmarshalJSON(data []byte) error {
	var name string
	if json.Unmarshal(data, &name) == nil && name != "" {
		return s.UnmarshalText([]byte(name))
	}
	return json.Unmarshal(data, (*uint8)(s))
}

// states has the State that follows from a verdict.
var states = map[agreement.Kind]State{
	agreement.Joined: Joined, agreement.Suspected: Suspected, agreement.Failed: Failed, agreement.Left: Left,
	agreement.Cleared: Returned, agreement.Returned: Returned, agreement.Restarted: Returned,
}

// Member is what this program knows of a member. To tell a restart from a long pause, put a value into [Config.Meta]
// that is new at each start.
type Member struct {
	Name  string
	State State
	Since time.Time // when this program learnt of State
	Meta  string    // its [Config.Meta], or what it has set since
}

// Alive reports whether the member is considered running: its State is Joined, Returned or Updated. A short
// pause makes it false, so build a hash ring from [Cluster.Current] instead.
func (m Member) Alive() bool { return m.State == Joined || m.State == Returned || m.State == Updated }

// Event is a change of a member.
type Event struct {
	Member     // after the change
	Missed int // earlier changes that the program did not get, because it read too slowly
}
