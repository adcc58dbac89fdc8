package trial

import (
	"encoding/json"
	"fmt"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/gossip"
)

// eventLog writes a trial's actions as the lines of events.jsonl, from which a replay learns what the harness did. The
// zero value writes nothing.
type eventLog struct {
	lines   *json.Encoder
	elapsed func() time.Duration
	err     error // of the first write that failed
}

// startEvents begins the log of a trial with the line that describes its cluster.
func startEvents(t Trial, backend string, c harness.Cluster) *eventLog {
	if t.Events == nil {
		return &eventLog{}
	}
	began, addresses := c.Now(), map[string]gossip.Address{}
	for _, node := range c.Nodes() {
		addresses[node] = c.Address(node)
	}
	l := &eventLog{lines: json.NewEncoder(t.Events), elapsed: func() time.Duration { return c.Now().Sub(began) }}
	command := fmt.Sprint("cluster ", t.Nodes, " ", t.Protocol.Name)
	start := timeline.Action{Verb: timeline.Start, Command: command, Processes: t.WithServers(c.Nodes())}
	l.write(string(start.Verb), map[string]any{
		"nodes": t.Nodes, "protocol": t.Protocol.Name, "timing": t.Timing, "seed": t.Seed, "backend": backend,
		"began": began, "addresses": addresses, "judge": history.History{ByNodes: t.ByNodes()}.Judge(),
	}, &start)
	return l
}

func (l *eventLog) write(event string, detail any, a *timeline.Action) {
	if l.lines == nil || l.err != nil {
		return
	}
	line := story.LoggedEvent{At: l.elapsed().Seconds(), Time: time.Now(), Event: event, Action: a}
	if line.Detail, l.err = json.Marshal(detail); l.err == nil {
		l.err = l.lines.Encode(line)
	}
}

// action logs an action.
func (l *eventLog) action(a timeline.Action) {
	switch {
	case a.Processes == nil:
		l.write("mark", a.Command, &a)
	case a.Verb == timeline.Unplug: // readers that ignore the action know only kill
		l.write(string(timeline.Kill), a.Processes, &a)
	default:
		l.write(string(a.Verb), a.Processes, &a)
	}
}
