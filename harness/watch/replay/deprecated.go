package replay

import (
	"encoding/json"
	"fmt"

	"gossiprpc/harness/internal/model/story"
	"gossiprpc/internal/viewer"
)

// Happened converts a line of a run's events.jsonl to an event for the viewer. It returns nil for
// observations, which the viewer does not show. index returns the index of the node with the given
// name.
//
// Deprecated: Use [Run.Stream], which has these events too.
func Happened(line []byte, index func(name string) (int, bool)) (viewer.Event, error) {
	var h story.LoggedEvent
	if err := json.Unmarshal(line, &h); err != nil {
		return nil, fmt.Errorf("%s: %w", diaryName, err)
	}
	return h.Untyped(index)
}
