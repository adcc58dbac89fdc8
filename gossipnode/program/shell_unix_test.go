//go:build unix

package program

import (
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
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
