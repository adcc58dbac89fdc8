package replay

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/internal/viewer"
	"gossiprpc/monitor/feed"
)

// storyUpgrader copies a stored story. If an earlier release has written it, upgrade adds the faults in force, and
// leaves out suspicions that had no part in the verdicts. All other lines stay unchanged, so that events and fields
// that this program does not know also reach the reader.
type storyUpgrader struct {
	out     *lineWriter
	actions *story.ActionReporter // nil if the story reports its faults
	blind   bool                  // see [viewer.Run]
	at      time.Duration
}

// beginUpgrade writes the first line of a story, with the fields that it lacks.
func beginUpgrade(out *lineWriter, first []byte) (*storyUpgrader, error) {
	_, e, err := viewer.ReadLine(first)
	if err != nil {
		return nil, err
	}
	run, _ := e.(viewer.Run)
	u, more := &storyUpgrader{out: out}, map[string]any{}
	if rules := feed.Rules(run.Protocol); run.Rules.Title == "" && rules.Title != "" {
		more["rules"] = rules
	}
	if run.Faults == "" {
		u.actions = &story.ActionReporter{Put: func(e viewer.Event) { out.put(u.at, e) }}
		more["faults"] = viewer.SomeFaults
		if spec, ok := catalog.ByName(run.Protocol); ok && run.Alone && story.Votes(spec) {
			u.blind, more["blind"], more["votes"] = true, true, true
		}
	}
	if len(more) > 0 {
		fields, err := json.Marshal(more)
		if err != nil {
			return nil, err
		}
		first = fmt.Appendf(bytes.TrimSuffix(bytes.TrimSpace(first), []byte("}")), ",%s\n", fields[1:])
	}
	out.copy(first)
	return u, nil
}

// copy writes one of the further lines.
func (u *storyUpgrader) copy(line []byte) error {
	if u.actions == nil {
		u.out.copy(line)
		return nil
	}
	at, e, err := viewer.ReadLine(line)
	if err != nil {
		return err
	}
	u.at = at
	u.actions.Follow(e)
	if u.blind {
		switch e := e.(type) {
		case viewer.Opinion, viewer.Cell:
			return nil
		case viewer.Decision:
			u.out.put(at, viewer.Cell{By: e.Node, Of: e.Of, Suspect: e.Failed})
		}
	}
	u.out.copy(line)
	return nil
}
