package member_test

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
)

// delayedLog is a log that takes each line only after wait has returned.
type delayedLog struct {
	slog.Handler
	wait func()

	mu    sync.Mutex
	lines []string
}

func (*delayedLog) Enabled(context.Context, slog.Level) bool { return true }

func (l *delayedLog) Handle(_ context.Context, r slog.Record) error {
	l.wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, r.Message)
	return nil
}

// The member logs from its state machine, when it refuses a caller, and when it is cut off.
func TestALoggerThatHangsStallsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		first, second := join(t, n.Config("a:5000")), join(t, n.Config("b:5000", "a:5000"))
		resume := make(chan struct{})
		defer close(resume)
		config := n.Config("c:5000", "a:5000")
		config.Logger = slog.New(&delayedLog{Handler: slog.DiscardHandler, wait: func() { <-resume }})
		stuck := join(t, config)
		pass(10 * fail)
		expect(t, first, "b:5000 joined", "c:5000 joined")
		expect(t, stuck, "a:5000 joined", "b:5000 joined")

		stranger := n.Config("d:5000", "c:5000")
		stranger.Access.Secret, stranger.Logger = member.NewSecret(), slog.New(slog.DiscardHandler)
		ctx, cancel := context.WithTimeout(t.Context(), fail)
		defer cancel()
		if _, err := member.Join(ctx, stranger); err == nil {
			t.Fatal("a member with another key has joined")
		}

		crash(t, first)
		crash(t, second)
		pass(10 * fail)
		if health := stuck.Health(); !health.CutOff || health.Hears != 1 {
			t.Errorf("alone it has %+v", health)
		}
		began := time.Now()
		if err := stuck.Close(); err != nil || time.Since(began) > 3*time.Second {
			t.Errorf("Close: %v after %v", err, time.Since(began))
		}
	})
}

func TestCloseWaitsForASlowLogger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &delayedLog{Handler: slog.DiscardHandler, wait: func() { pass(100 * time.Millisecond) }}
		network := membertest.NewNetwork()
		join(t, network.Config("b:5000"))
		config := network.Config("a:5000", "b:5000")
		config.Logger = slog.New(log)
		crash(t, join(t, config))
		if got := strings.Join(log.lines, "\n"); !strings.Contains(got, "peer joined") {
			t.Errorf("after Close the log has %q", got)
		}
	})
}
