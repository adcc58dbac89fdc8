package main

import (
	"strconv"
	"testing"

	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/needs"
)

// TestYieldToOthers lets the program nice print its own nice value, before and after.
func TestYieldToOthers(t *testing.T) {
	needs.Source(t)
	nice := func() int {
		text, err := tools.Output(t.Context(), "nice")
		n, errNumber := strconv.Atoi(text)
		if err != nil || errNumber != nil {
			t.Errorf("nice: %q, %v", text, err)
		}
		return n
	}
	before, after := nice(), make(chan int)
	go func() {
		if err := yieldToOthers(); err != nil {
			t.Error(err)
		}
		after <- nice()
	}()
	if got, want := <-after, min(before+lowPriority, 19); got != want {
		t.Errorf("nice value %d, want %d", got, want)
	}
	if got := nice(); got != before {
		t.Errorf("other goroutines start programs with nice value %d, want %d", got, before)
	}
}
