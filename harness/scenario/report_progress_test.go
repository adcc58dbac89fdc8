package scenario

import (
	"strings"
	"testing"
	"time"
)

// TestFewLinesWithoutATerminal checks that a file gets one line for a wait, and one more every half
// minute, however often the detail changes.
func TestFewLinesWithoutATerminal(t *testing.T) {
	var out strings.Builder
	p := NewPrinter(&out)
	for at := range 40 {
		p.Waiting(time.Duration(at)*time.Second, "rest", strings.Repeat("!", at))
	}
	p.Event(40*time.Second, "at rest")
	p.Waiting(40*time.Second, "the result", "")
	p.Waiting(41*time.Second, "the result", "node1 suspects it")
	want := "   0.0 s    waiting for rest\n" +
		"  30.0 s    waiting for rest: " + strings.Repeat("!", 30) + "\n" +
		"  40.0 s  at rest\n  40.0 s    waiting for the result\n"
	if out.String() != want {
		t.Errorf("got\n%swant\n%s", &out, want)
	}
}
