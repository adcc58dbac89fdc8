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

// The same holds for the last version whose records have no verdicts.
func TestLibraryRunOfVersion119Replays(t *testing.T) {
	if _, err := replay.Folder(t.Context(), t.Output(), "testdata/523d8171/single-library-4"); err != nil {
		t.Error(err)
	}
}
