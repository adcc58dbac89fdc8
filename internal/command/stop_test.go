package command

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/internal/spool"
)

// The program and the reader of its output both hang. Main itself cannot run in virtual time, because it takes signals.
func TestASignalEndsAStuckProgramInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		unread, w := io.Pipe()
		defer unread.Close()
		stdout, stderr, finish := spool.Streams(w, w)
		ctx, signal := context.WithCancel(t.Context())
		signal()
		began := time.Now()
		err := Program{Run: func(context.Context, io.Writer, io.Writer) error {
			<-t.Context().Done()
			return nil
		}}.runBounded(ctx, stdout, stderr)
		finish(ctx)
		if took := time.Since(began); !errors.As(err, new(RuntimeError)) || took < 5*time.Second || took > 7*time.Second {
			t.Errorf("ended after %v with %v, want 5s to 7s and a RuntimeError", took, err)
		}
	})
}
