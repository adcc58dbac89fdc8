package host

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"gossiprpc/internal/machine"
	"gossiprpc/internal/regularfile"
)

// pendingWrite is a write with its outcome.
type pendingWrite struct {
	machine.Write
	done chan struct{}
	err  error // valid once done is closed
}

// write writes one file and reports the result to the machine.
func (h *Host) write(ctx context.Context, w *pendingWrite) {
	put := replace
	if w.Append {
		put = appendTo
	}
	written := machine.Written{ID: w.ID}
	if w.err = put(w.File, w.Data); w.err != nil {
		written.Error = w.err.Error()
		h.options.Logger.Warn("cannot write the file", "file", w.File, "err", w.err)
	}
	close(w.done)
	h.post(ctx, written)
}

// slowWrites is how long an ending process waits for its writes before it logs their text. After a signal, the process
// has only a few seconds more.
const slowWrites = 3 * time.Second

// awaitWrites waits for the writes that are pending at the end of the machine. It returns an error if one of them fails.
// The text that an append has failed to save, or may fail to save, goes to the log.
func (h *Host) awaitWrites() error {
	slow := time.After(slowWrites)
	logged := false
	var failed error
	for i, w := range h.writes {
		select {
		case <-w.done:
		case <-slow:
			for _, late := range h.writes[i:] {
				h.logText("the disk is slow, so the file may lack this text", late)
			}
			logged = true
			<-w.done
		}
		if w.err == nil {
			continue
		}
		failed = cmp.Or(failed, fmt.Errorf("%s is not saved: %w", w.File, w.err))
		if !logged {
			h.logText("the file lacks this text", w)
		}
	}
	return failed
}

func (h *Host) logText(message string, w *pendingWrite) {
	if w.Append { // a file that is replaced is a snapshot, and may have megabytes
		h.options.Logger.Error(message, "file", w.File, "text", string(w.Data))
	}
}

func replace(path string, data []byte) error {
	if err := regularfile.Replace(path, data); err != nil {
		return fmt.Errorf("write: %w", err)
	}
	return nil
}

func writeSynced(f *os.File, data []byte) error {
	if _, err := f.Write(data); err != nil {
		return err
	}
	return f.Sync()
}
