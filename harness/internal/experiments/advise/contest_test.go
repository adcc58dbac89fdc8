package advise

import (
	"io"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/support/terminal"
)

// TestASlowLoserGetsAnotherTry gives the library intervals that miss the wish. With shorter ones it is the cheapest.
func TestASlowLoserGetsAnotherTry(t *testing.T) {
	q := requirements{
		Nodes: 4, Delay: time.Millisecond,
		Within: 15 * time.Second, FalseAlarms: 1, seed: 1,
	}
	spec, _ := protocol.ByName("library")
	library := Candidate{protocol.DefaultParameters(spec), true}.with(12*time.Second, 10, q.Delay)
	screen := terminal.On(io.Discard)
	finals, err := q.test(t.Context(), screen, "", []Candidate{library, kinds(4, false)[0]})
	if err != nil || finals[0].Alone || finals[0].slowest() > q.Within {
		t.Fatalf("%v, %v; want a winner with a monitor that is fast enough", finals, err)
	}
	finals, err = q.shorten(t.Context(), screen, finals)
	if err != nil || len(finals) != 2 || !finals[0].Alone || finals[0].slowest() > q.Within {
		t.Errorf("%v, %v; want the library first, and fast enough", finals, err)
	}
}
