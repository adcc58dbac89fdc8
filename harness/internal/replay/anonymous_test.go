package replay_test

import (
	"testing"

	"gossiprpc/harness/internal/replay"
)

// A record without a story, as from gossipnode --record, shows a member's opinions only if it replays.
func TestLibraryRunWithoutIdentitiesReplays(t *testing.T) {
	if _, err := replay.Folder(t.Context(), t.Output(), fifthLibrary); err != nil {
		t.Error(err)
	}
}
