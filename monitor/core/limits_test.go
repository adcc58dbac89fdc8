package core

import (
	"testing"
	"time"
)

func TestWarningsAreLimitedEachMinute(t *testing.T) {
	c, err := New(DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	for minute := range 2 {
		for second := range 60 {
			c.warn(time.Unix(int64(60*minute+second), 0), "a warning")
		}
		if got, want := len(c.log.ring), 16*(minute+1); got != want {
			t.Errorf("%d warnings after minute %d, want %d", got, minute+1, want)
		}
	}
}
