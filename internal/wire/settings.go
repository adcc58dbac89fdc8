package wire

import (
	"context"
	"math"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// Members of the struct that reportSettings takes after the node's address. The answer is nil, or a
// struct with the members rival and runs.
const (
	settingsProtocol  = "protocol"  // its number; 0: the provider has not admitted the node yet
	settingsHeartbeat = "heartbeat" // intervals are doubles, in seconds
	settingsGossip    = "gossip"
	settingsFail      = "fail"
	settingsConnected = "connected"
	settingsAnswered  = "answered"
	settingsProcess   = "process"
	settingsRival     = "rival"
	settingsPhi       = "phi" // threshold of the detector phi; missing: the node uses the timeout
	rivalRuns         = "runs"
)

// maxProcess is the maximum length of a process name, which is printable ASCII. maxPhi is the highest
// threshold that a node accepts.
const (
	maxProcess = 128
	maxPhi     = 16
)

// reportSettings reports the node's settings and its startup progress. It is an extension: an
// original monitor answers with a fault.
func (m Monitor) reportSettings(ctx context.Context, s machine.Settings) (machine.Rival, error) {
	members := []xmlrpc.Member{
		{Name: settingsProtocol, Value: xmlrpc.IntValue(int(s.Protocol))},
		{Name: settingsHeartbeat, Value: xmlrpc.DoubleValue(s.Heartbeat.Seconds())},
		{Name: settingsGossip, Value: xmlrpc.DoubleValue(s.Gossip.Seconds())},
		{Name: settingsFail, Value: xmlrpc.DoubleValue(s.Fail.Seconds())},
		{Name: settingsConnected, Value: xmlrpc.BoolValue(s.Connected)},
		{Name: settingsAnswered, Value: xmlrpc.BoolValue(s.Answered)},
		{Name: settingsProcess, Value: xmlrpc.StringValue(s.Process)},
		{Name: settingsRival, Value: xmlrpc.StringValue(s.Rival)},
	}
	if s.Phi != 0 {
		members = append(members, xmlrpc.Member{Name: settingsPhi, Value: xmlrpc.DoubleValue(s.Phi)})
	}
	return ask(ctx, m.Client, m.HostPort, reportSettings, "answer", reader.rival,
		xmlrpc.StringValue(string(s.Node)), xmlrpc.StructValue(members...))
}

func settingsMethod(h Handler) xmlrpc.Method {
	return method(readSettings, func(ctx context.Context, s machine.Settings) (v xmlrpc.Value, err error) {
		answer, err := h.Call(ctx, s)
		if err != nil || answer.Rival.Process == "" {
			return v, err
		}
		return xmlrpc.StructValue(
			xmlrpc.Member{Name: settingsRival, Value: xmlrpc.StringValue(answer.Rival.Process)},
			xmlrpc.Member{Name: rivalRuns, Value: xmlrpc.BoolValue(answer.Rival.Runs)},
		), nil
	})
}

func readSettings(r reader) machine.Settings {
	s := machine.Settings{Node: r.sender()}
	r.Param("settings")
	r.Struct()
	s.Protocol = gossip.ProtocolNumber(r.intMember(settingsProtocol))
	s.Heartbeat = r.intervalMember(settingsHeartbeat)
	s.Gossip = r.intervalMember(settingsGossip)
	s.Fail = r.intervalMember(settingsFail)
	s.Connected = r.boolMember(settingsConnected)
	s.Answered = r.boolMember(settingsAnswered)
	s.Process = r.printable(r.textMember(settingsProcess), maxProcess)
	s.Rival = r.printable(r.textMember(settingsRival), maxProcess)
	if r.Has(settingsPhi) {
		s.Phi = r.doubleMember(settingsPhi, maxPhi, "a double above 0, up to 16")
	}
	r.EndStruct()
	r.EndParam()
	return s
}

func (r reader) rival() (rival machine.Rival) {
	if r.Nil() {
		return rival
	}
	r.Struct()
	rival.Process = r.printable(r.textMember(settingsRival), maxProcess)
	rival.Runs = r.boolMember(rivalRuns)
	r.EndStruct()
	return rival
}

// intervalMember reads an interval and checks it against the range that a node accepts.
func (r reader) intervalMember(name string) time.Duration {
	const most = 24 * time.Hour
	seconds := r.doubleMember(name, most.Seconds(), "a double above 0, in seconds, up to a day")
	return time.Duration(math.Round(seconds * float64(time.Second)))
}

// doubleMember reads a double above 0, up to most.
func (r reader) doubleMember(name string, most float64, want string) float64 {
	r.Member(name)
	v := r.Value()
	if v.Kind != xmlrpc.Double || !(v.Float > 0 && v.Float <= most) {
		r.Wrong(want)
	}
	r.EndMember()
	return v.Float
}
