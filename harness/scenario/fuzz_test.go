package scenario

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/script/syntax"
)

// FuzzScript checks that each script is either translated, always in the same way, or
// refused with [ErrScript]. Scripts that are refused must also be refused from guests.
func FuzzScript(f *testing.F) {
	_, texts, err := Shipped()
	if err != nil {
		f.Fatal(err)
	}
	for _, text := range texts {
		f.Add([]byte(text))
	}
	for _, text := range []string{
		"[local] ! [sim] kill node1 # why\n", "[", "! ", "kill", "exec rm -rf /\n", "cluster 4 rr\n-- file --\nx\n",
		"!exec x", "\u00a0", "\u00a0# why", "\n\n", "\tkill\tnode1", "kill-process node1", "[exec:sh] stop",
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		script, err := parse("script.txt", text)
		guest := CheckGuest("script.txt", text)
		if err != nil {
			if !errors.Is(err, ErrScript) || guest == nil {
				t.Fatalf("%v, for a guest %v", err, guest)
			}
			return
		}
		if guest != nil && !errors.Is(guest, ErrScript) {
			t.Fatalf("an error of another kind: %v", guest)
		}
		again, err := parse("script.txt", text)
		if err != nil || !bytes.Equal(script.Format(forEngine), again.Format(forEngine)) {
			t.Fatalf("translated otherwise the second time: %v", err)
		}
	})
}

// FuzzSpan checks that a duration is either refused or between 0 and syntax.MaxSpan.
func FuzzSpan(f *testing.F) {
	for _, text := range []string{
		"20s", "2*fail+gossip", "bound", "-1*fail", "NaN*fail", "Inf*bound", "1e300*gossip", "9223372036s+9223372036s",
		"200000s+200000s", "0x1p-2*heartbeat", "*fail", "1h+", "0.5*bound+0.5*bound",
	} {
		f.Add(text)
	}
	s := syntax.DurationParser{Speed: 0.01, Timing: protocol.DefaultTiming(), Bound: time.Minute}
	f.Fuzz(func(t *testing.T, text string) {
		if d, err := s.Parse(text); err == nil && (d < 0 || d > syntax.MaxSpan) {
			t.Errorf("%q is %v", text, d)
		}
	})
}
