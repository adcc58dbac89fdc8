package batch

import (
	"bufio"
	"context"
	"regexp"
	"testing"
	"time"

	"github.com/creack/pty"

	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

func TestATerminalHasALiveLineForEachRunningJob(t *testing.T) {
	needs.Unix(t, "pseudo-terminals")
	t.Setenv("TERM", "xterm")
	master, slave, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer master.Close()
	ctx, stop := context.WithTimeout(t.Context(), 30*time.Second)
	defer stop()
	go func() {
		defer slave.Close()
		_, _ = numbered(3, 2, func(ctx context.Context, _ int, p scenario.Progress) error {
			p.Event(0, "kill node8")
			<-ctx.Done()
			return nil
		}).Run(ctx, slave) // it ends with the error of ctx
	}()
	// The three lines are drawn, and then erased.
	want := regexp.MustCompile(`0 of 3 runs done --\s+job0 +\d+ s  kill node8\s+` +
		`job1 +\d+ s  kill node8\r.\[K(.\[A.\[K){2}`)
	shown := ""
	for lines := bufio.NewScanner(master); lines.Scan(); {
		shown += lines.Text() + "\n"
		if want.MatchString(shown) {
			stop()
		}
	}
	if !want.MatchString(shown) {
		t.Errorf("%q, want %s", shown, want)
	}
}
