package gossip

// Probe is a message between nodes that run SWIM: see gossipnode/swim.
type Probe struct {
	Type    ProbeType
	Number  int32   // of a ping; an answer repeats it
	Target  Address // of a [PingRequest]
	Updates []Update
	// Generation and Heartbeat are the sender's version. SWIM itself does not need them.
	Generation, Heartbeat int32
}

// ProbeType says what a [Probe] is for.
type ProbeType string

const (
	Ping        ProbeType = "ping"
	PingRequest ProbeType = "ping-req"  // asks the receiver to ping Target
	PingAck     ProbeType = "ping-ack"  // answers a Ping, or a PingRequest whose target has answered
	PingNack    ProbeType = "ping-nack" // answers a PingRequest whose target has not answered yet
)

// Kind returns the type of the message.
func (p Probe) Kind() string { return string(p.Type) }

// MaxUpdates limits the updates in a [Probe], so that it would fit into one packet in a plain binary form.
const MaxUpdates = 32

// Update is news of a member of a SWIM group.
type Update struct {
	Member      Address
	Status      MemberStatus
	Incarnation uint64
	From        Address // for [Suspect], the member that got no answer
}

// Encoded returns the update as messages and flight records hold it. There a member that has left is dead, and From
// is the member itself. Versions that do not know [Left] can read that too.
func (u Update) Encoded() Update {
	if u.Status == Left {
		u.Status, u.From = Dead, u.Member
	}
	return u
}

// Decoded is the reverse of [Update.Encoded].
func (u Update) Decoded() Update {
	if u.Status == Dead && u.From == u.Member {
		u.Status, u.From = Left, ""
	}
	return u
}

// MemberStatus is a SWIM member's opinion of another one.
type MemberStatus uint8

// The statuses, from the best to the worst.
const (
	Alive MemberStatus = iota
	Suspect
	Dead
	Left // it has said so itself
)

func (s MemberStatus) String() string { return [...]string{"alive", "suspect", "dead", "left"}[s] }
