package replay

import (
	"fmt"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/wire/size"
)

// trafficCheck checks the recorded number of bytes that a process has sent to nodes against the sizes of
// its messages. The check shows that processes, containers and the simulator count bytes in the
// same way.
type trafficCheck struct {
	self     gossip.Address
	open     map[uint64]int // sizes of calls that have not ended yet, by ID
	answered int            // total size of the answered calls, which were certainly sent
	begun    int            // total size of all calls
	told     int64
}

// check returns an error if the recorded number of bytes is impossible. The number must be at least
// the size of all answered calls, and at most the size of all calls. Refused calls send no bytes.
func (t *trafficCheck) check(s recording.Step) error {
	if e, ok := s.Event.(machine.Ended); ok {
		bytes := t.open[e.ID]
		delete(t.open, e.ID)
		if e.Error == nil || e.Error.Fault {
			t.answered += bytes
		}
		t.told = max(t.told, e.Sent)
		if t.told < int64(t.answered) || t.told > int64(t.begun) {
			return fmt.Errorf("event %s: %s bytes are recorded as sent, but the calls to nodes add up to %s to %s",
				thousands(s.Number), thousands(int(t.told)), thousands(t.answered), thousands(t.begun))
		}
	}
	for _, effect := range s.Now {
		call, ok := effect.(machine.Call)
		if !ok {
			continue
		}
		if m, ok := call.Request.(machine.Message); ok {
			bytes := size.OfMessage(t.self, m.Message)
			t.open[call.ID] = bytes - uncounted(m.Message)
			t.begun += bytes
		}
	}
	return nil
}

// uncounted returns the bytes of a message that may be missing from a record. SWIM's news of a departure names the
// member twice, and the simulator of 1.1.3 and earlier counts the name once.
func uncounted(m gossip.Message) (bytes int) {
	probe, _ := m.(gossip.Probe)
	for _, u := range probe.Updates {
		if u.Status == gossip.Left {
			bytes += len(" ") + len(u.Member)
		}
	}
	return bytes
}
