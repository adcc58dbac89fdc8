//go:build unix

package program

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/command"
	"gossiprpc/internal/needs"
)

// TestOnVerdictLeavesNothingBehind stops a command whose child holds a pipe open. The pipe closes when
// the child has ended.
func TestOnVerdictLeavesNothingBehind(t *testing.T) {
	pipe := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	h := newVerdictHook("sleep 60 > '"+pipe+"' & wait", "a:1", slog.New(slog.DiscardHandler))
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		h.run(ctx, nil, agreement.Event{Kind: agreement.Failed, Node: "b:1"})
	}()
	held, err := os.Open(pipe) // waits for the child
	stop()
	<-ended
	if err != nil {
		t.Fatal(err)
	}
	defer held.Close()
	if err := held.SetReadDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(held); err != nil {
		t.Errorf("the command's child still runs: %v", err)
	}
}

// A supervisor may signal the hook, or only the hook's child, just before or after it signals the node.
func TestAHookThatASignalEndsDuringTheStopIsLost(t *testing.T) {
	for _, c := range []struct {
		command     string
		stops, lost bool
	}{
		{"kill -TERM $$", true, true},
		{"kill -KILL $$", true, true},
		{"sh -c 'kill -TERM $$'; exit $?", true, true},
		{"exit 3", true, false},
		{"exit 255", true, false},
		{"kill -TERM $$", false, false},
	} {
		t.Chdir(t.TempDir())
		var log needs.Buffer
		h := newVerdictHook("touch began; "+c.command, "a:1", slog.New(slog.NewTextHandler(&log, nil)))
		h.put(agreement.Event{Kind: agreement.Failed, Node: "b:1"})
		ended, node := make(chan error), make(chan error)
		go func() { ended <- h.while(t.Context(), func() error { return <-node }) }()
		eventually(t, "the time to stop", func() bool {
			_, err := os.Stat("began")
			return err == nil && (c.stops || strings.Contains(log.String(), "--on-verdict failed"))
		})
		close(node)
		if err := <-ended; errors.As(err, new(command.RuntimeError)) != c.lost || !strings.Contains(log.String(), "b:1") {
			t.Errorf("%+v: error %v, log:\n%s", c, err, &log)
		}
	}
}
