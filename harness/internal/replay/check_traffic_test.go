package replay

import (
	"testing"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/wire/size"
	"gossiprpc/internal/xmlrpc"
)

func TestTheBytesOfARealSummaryArePossible(t *testing.T) {
	summary := gossip.Summary{Mark: 0xfedcba98, Listener: "c:1", Generation: gossip.MaxGeneration}
	call := machine.Call{ID: 1, To: "b:1", Request: machine.Message{From: "a:1", Message: summary}}
	body := int64(len(xmlrpc.AppendCall(nil, "summary", xmlrpc.StringValue("a:1 fedcba98 c:1 2147483647"))))
	for sent, possible := range map[int64]bool{body: true, body + 1: false} {
		counted := trafficCheck{self: "a:1", open: map[uint64]int{}}
		if err := counted.check(recording.Step{Now: []machine.Effect{call}}); err != nil {
			t.Fatal(err)
		}
		err := counted.check(recording.Step{Event: machine.Ended{ID: 1, Sent: sent}})
		if (err == nil) != possible {
			t.Errorf("%d bytes for a body of %d: error %v", sent, body, err)
		}
	}
}

func TestADepartureMayCountItsNameOnceOrTwice(t *testing.T) {
	probe := gossip.Probe{Type: gossip.Ping, Updates: []gossip.Update{
		{Member: "c:1", Status: gossip.Left}, {Member: "d:1", Status: gossip.Dead},
	}}
	call := machine.Call{ID: 1, To: "b:1", Request: machine.Message{From: "a:1", Message: probe}}
	twice := int64(size.OfMessage("a:1", probe))
	once := twice - int64(len(" c:1"))
	for sent, possible := range map[int64]bool{once - 1: false, once: true, twice: true, twice + 1: false} {
		counted := trafficCheck{self: "a:1", open: map[uint64]int{}}
		if err := counted.check(recording.Step{Now: []machine.Effect{call}}); err != nil {
			t.Fatal(err)
		}
		err := counted.check(recording.Step{Event: machine.Ended{ID: 1, Sent: sent}})
		if (err == nil) != possible {
			t.Errorf("%d bytes for a body of %d: error %v", sent, twice, err)
		}
	}
}
