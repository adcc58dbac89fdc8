package wire

import (
	"context"
	"errors"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

// Node is a client for a node's extensions. It is safe for concurrent use.
type Node struct {
	Client   *xmlrpc.Client
	HostPort string
}

// ErrCannotTell is wrapped by errors from nodes that do not support getAwaits. They run the original.
var ErrCannotTell = errors.New("cannot ask whether the node has settled")

// SettledHandler is a node's [Handler] that also offers the extension getAwaits.
type SettledHandler interface {
	Awaits(ctx context.Context) (string, error)
}

// Verdicts is the answer to the extension getVerdicts: what a node that decides by itself holds the
// members of its cluster for.
type Verdicts struct {
	CutOff  bool // it declares nobody failed: it waits for a majority, is below its quorum, or none can call it
	Hears   int  // members that it hears, itself included
	Of      int  // members that it should hear
	Members []Verdict
}

// Verdict is about one member.
type Verdict struct {
	Node        gossip.Address
	Status      string // alive, suspected, failed, left or unknown
	Since       time.Time
	Unreachable bool // the node is cut off and does not hear the member
}

// VerdictsHandler is a node's [Handler] that also offers the extension getVerdicts.
type VerdictsHandler interface {
	Verdicts(ctx context.Context) (Verdicts, error)
}

// ErrNoVerdicts is the error of a node that does not decide by itself.
var ErrNoVerdicts = errors.New("this node gives no verdicts: start it with --agree, or run swim")

// Members of the answer.
const (
	verdictsCutOff  = "cutOff"
	verdictsHears   = "hears"
	verdictsOf      = "of"
	verdictsMembers = "members" // a struct: address -> verdict

	verdictStatus      = "status"
	verdictSince       = "since" // a double: Unix time in seconds
	verdictUnreachable = "unreachable"
)

func encodeVerdicts(v Verdicts) xmlrpc.Value {
	members := make([]xmlrpc.Member, len(v.Members))
	for i, m := range v.Members {
		members[i] = xmlrpc.Member{Name: string(m.Node), Value: xmlrpc.StructValue(
			xmlrpc.Member{Name: verdictStatus, Value: xmlrpc.StringValue(m.Status)},
			xmlrpc.Member{Name: verdictSince, Value: xmlrpc.DoubleValue(float64(m.Since.UnixMilli()) / 1000)},
			xmlrpc.Member{Name: verdictUnreachable, Value: xmlrpc.BoolValue(m.Unreachable)},
		)}
	}
	return xmlrpc.StructValue(
		xmlrpc.Member{Name: verdictsCutOff, Value: xmlrpc.BoolValue(v.CutOff)},
		xmlrpc.Member{Name: verdictsHears, Value: xmlrpc.IntValue(v.Hears)},
		xmlrpc.Member{Name: verdictsOf, Value: xmlrpc.IntValue(v.Of)},
		xmlrpc.Member{Name: verdictsMembers, Value: xmlrpc.StructValue(members...)},
	)
}

func (r reader) verdicts() (v Verdicts) {
	r.Struct()
	v.CutOff = r.boolMember(verdictsCutOff)
	v.Hears, v.Of = int(r.intMember(verdictsHears)), int(r.intMember(verdictsOf))
	r.Member(verdictsMembers)
	r.Struct()
	for a, more := r.entry(0); more; a, more = r.entry(len(v.Members)) {
		m := Verdict{Node: a}
		r.Struct()
		m.Status = r.printable(r.textMember(verdictStatus), maxStatus)
		m.Since = r.member(verdictSince, reader.since)
		m.Unreachable = r.boolMember(verdictUnreachable)
		r.EndStruct()
		r.EndMember()
		v.Members = append(v.Members, m)
	}
	r.EndMember()
	r.EndStruct()
	return v
}

func (r reader) since() time.Time {
	v := r.Value()
	if v.Kind != xmlrpc.Double || !(v.Float >= 0 && v.Float < 1e11) {
		r.Wrong("a double: Unix time in seconds")
	}
	return time.UnixMilli(int64(v.Float * 1000))
}

// Verdicts asks the node for its verdicts.
func (n Node) Verdicts(ctx context.Context) (Verdicts, error) {
	return ask(ctx, n.Client, n.HostPort, getVerdicts, "verdicts", reader.verdicts)
}
