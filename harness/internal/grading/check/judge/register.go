package judge

import (
	"fmt"
	"time"

	"gossiprpc/internal/machine"
)

// Registers judges whether the program has registered with the monitor and the provider.
func Registers(t Transcript) *Complaint {
	for _, server := range []string{Monitor, Provider} {
		if len(sent[machine.Register](t, server, 0))+len(sent[machine.Join](t, server, 0)) > 0 {
			continue
		}
		return &Complaint{
			Expected: fmt.Sprintf("setMapping(%q) at the %s, %s", t.Addresses[Node], server, t.Addresses[server]),
			Came:     t.instead(server),
			Hint: fmt.Sprintf("At its start a node calls setMapping of the monitor and of the provider. Does the program use the "+
				"address in {%s}?", server),
		}
	}
	return nil
}

// the returns a process's name with its article. Peers have none.
func the(process string) string {
	if process == Monitor || process == Provider {
		return "the " + process
	}
	return process
}

// count returns a number with its noun, such as "1 call" and "2 calls".
func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// instead says what the program has sent to a process that waits for something else.
func (t Transcript) instead(to string) string {
	calls, last := 0, ""
	for _, m := range t.Messages {
		if m.From == Node && m.To == to {
			calls, last = calls+1, m.Method
		}
	}
	switch calls {
	case 0:
		return "no call to " + the(to)
	case 1:
		return "only a call of " + last
	}
	return fmt.Sprintf("%d other calls, the last of %s", calls, last)
}

// beats is how many heartbeats in a row must have the right distance.
const beats = 5

// Beats judges whether the program sends heartbeats at the right pace. The pace may vary, since the
// machine may be busy.
func Beats(t Transcript) *Complaint {
	all := sent[machine.Heartbeat](t, Monitor, 0)
	c := &Complaint{
		Expected: fmt.Sprintf("setheartbeatTime(%q) at the monitor every %v", t.Addresses[Node], t.Timing.Heartbeat),
		About:    []string{"setheartbeatTime"},
	}
	if len(all) < beats {
		c.Came = count(len(all), "heartbeat")
		c.Hint = "Heartbeats need a thread or a timer of their own. Does an exception end it after the first?"
		return c
	}
	last := all[len(all)-beats:]
	mean := (last[beats-1].time - last[0].time) / (beats - 1)
	if mean >= t.Timing.Heartbeat/2 && mean <= t.Timing.Heartbeat*2 {
		return nil
	}
	c.Came = fmt.Sprintf("a heartbeat every %.2f s", mean.Seconds())
	c.Hint = "The interval is {heartbeat}, in seconds. Without this word in the command it is 1 s."
	return c
}

// CountBeats returns the number of heartbeats that the program has sent after a time.
func CountBeats(t Transcript, after time.Duration) int {
	return len(sent[machine.Heartbeat](t, Monitor, after))
}

// LongestPause returns the longest time between two heartbeats that the program has sent after a time.
func LongestPause(t Transcript, after time.Duration) (pause time.Duration) {
	all := sent[machine.Heartbeat](t, Monitor, after)
	for i := 1; i < len(all); i++ {
		pause = max(pause, all[i].time-all[i-1].time)
	}
	return pause
}
