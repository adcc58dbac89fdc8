package agreement_test

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

func TestAtMost1024Members(t *testing.T) {
	s := agreement.New(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail})
	var digest gossip.Digest
	for i := range 1100 {
		digest = append(digest, entryOf(gossip.Address(fmt.Sprintf("n%04d:1", i)), 1)...)
	}
	s.Step(time.Unix(1000, 0), agreement.Heard{From: "n0000:1", Digest: digest})
	if got := len(s.Verdicts().Members); got != 1024 {
		t.Errorf("%d members, want 1024", got)
	}
}
