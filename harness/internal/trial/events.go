package trial

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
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

// processes logs an action on some processes.
func (l *eventLog) processes(verb timeline.Verb, names ...string) {
	a := timeline.Action{Verb: verb, Command: string(verb) + " " + strings.Join(names, " "), Processes: names}
	if verb == timeline.Unplug { // readers that ignore the action know only kill
		verb = timeline.Kill
	}
	l.write(string(verb), names, &a)
}

// network logs an action on links.
func (l *eventLog) network(a timeline.Action) { l.write("mark", a.Command, &a) }

// loss logs the loss that lasts for the whole trial.
func (l *eventLog) loss(t Trial) {
	if t.Loss > 0 {
		l.network(timeline.Action{Verb: timeline.Loss, Command: fmt.Sprint("loss ", t.Loss), Share: t.Loss})
	}
	if t.ServersLoss > 0 && !t.Alone() {
		l.network(timeline.Action{Verb: timeline.Other, Command: fmt.Sprint("network servers lose ", t.ServersLoss)})
	}
}

// drop logs the loss on some links. Senders with the same receivers share one action.
func (l *eventLog) drop(share float64, links []harness.Link) {
	to := map[string][]string{}
	for _, link := range links {
		to[link.From] = append(to[link.From], link.To)
	}
	var actions []timeline.Action
	for _, link := range links {
		i := slices.IndexFunc(actions, func(a timeline.Action) bool { return slices.Equal(a.To, to[link.From]) })
		if i < 0 {
			actions = append(actions, timeline.Action{From: []string{link.From}, To: to[link.From], Share: share})
		} else if !slices.Contains(actions[i].From, link.From) {
			actions[i].From = append(actions[i].From, link.From)
		}
	}
	for _, a := range actions {
		from, to := strings.Join(a.From, ","), strings.Join(a.To, ",")
		switch share {
		case 0:
			a.Verb, a.Command = timeline.Mend, "mend "+from+" "+to
		case 1:
			a.Verb, a.Command = timeline.Cut, "cut "+from+" "+to
		default:
			a.Verb, a.Command = timeline.Loss, fmt.Sprint("loss ", share, " from ", from)
		}
		l.network(a)
	}
}

// faultLoggingCluster is a cluster that logs what a [Fault] does to it.
type faultLoggingCluster struct {
	harness.Cutting
	events *eventLog
}

func (c faultLoggingCluster) Pause(ctx context.Context, names ...string) error {
	c.events.processes(timeline.Pause, names...)
	return c.Cutting.Pause(ctx, names...)
}

func (c faultLoggingCluster) Resume(ctx context.Context, names ...string) error {
	c.events.processes(timeline.Resume, names...)
	return c.Cutting.Resume(ctx, names...)
}

func (c faultLoggingCluster) Drop(ctx context.Context, share float64, links ...harness.Link) error {
	c.events.drop(share, links)
	return c.Cutting.Drop(ctx, share, links...)
}
